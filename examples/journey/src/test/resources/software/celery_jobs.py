"""A worker or a producer of Celery. JobQueue describes the arguments, input and output."""
import functools
import sys
import warnings

from celery import Celery


@functools.cache
def application(port):
    server = f"redis://127.0.0.1:{port}"
    app = Celery("jobs", broker=f"{server}/1", backend=f"{server}/2")
    app.conf.update(
        worker_redirect_stdouts=False,
        broker_transport_options={"max_retries": 0},
        result_backend_transport_options={"retry_policy": {"max_retries": 0}},
    )
    return app


def run(number):
    print(f"done {number}", flush=True)
    return number


if sys.argv[1] == "work":
    warnings.filterwarnings("ignore", ".*superuser privileges")
    worker = application(sys.argv[2])
    worker.task(name="run")(run)
    worker.worker_main(["--quiet", "worker", "--pool=solo", "--loglevel=WARNING"])
else:
    for line in sys.stdin:
        port, number = line.split()
        try:
            application(port).send_task("run", [number], retry=False, ignore_result=True)
            print("acknowledged", flush=True)
        except Exception as error:
            print(f"failed {error!r}", flush=True)
