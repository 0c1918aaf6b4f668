"""Increments a counter through the servers in SENTINELS for each line of input, and prints the result."""
import os
import sys

from redis import RedisError
from redis.sentinel import Sentinel

options = {"password": os.environ["PASSWORD"], "socket_timeout": 10}
if "AUTHORITY" in os.environ:
    options.update(ssl=True, ssl_ca_certs=os.environ["AUTHORITY"])
addresses = [("127.0.0.1", int(port)) for port in os.environ["SENTINELS"].split(",")]
master = Sentinel(addresses, sentinel_kwargs=options, **options).master_for("mymaster")

for _ in sys.stdin:
    try:
        print(master.incr("redis-py"), flush=True)
    except RedisError as error:
        print("failed", repr(error), flush=True)
