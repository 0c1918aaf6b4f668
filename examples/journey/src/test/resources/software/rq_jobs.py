"""A worker or a producer of RQ. JobQueue describes the arguments, input and output."""
import functools
import sys

from redis import Redis, RedisError
from rq import Queue, Worker


def run(number):
    print(f"done {number}", flush=True)
    return number  # RQ stores it in a stream.


@functools.cache
def queue(port):
    return Queue(connection=Redis("127.0.0.1", int(port)))


if __name__ == "__main__":
    if sys.argv[1] == "work":
        jobs = queue(sys.argv[2])
        Worker([jobs], connection=jobs.connection).work(logging_level="WARNING")
    else:
        for line in sys.stdin:
            port, number = line.split()
            try:
                queue(port).enqueue("rq_jobs.run", number)
                print("acknowledged", flush=True)
            except RedisError as error:
                print(f"failed {error}", flush=True)
