# Runs beside the loop of the example for Python. libraryReport in clientlibraries_test.go describes the output.
import sys
import threading

KEY = "/clients/shared"


def report(kind, value):
    sys.stdout.write(f"{kind} {value}\n")  # print would let threads mix their lines


def report_events():
    for event in watch(KEY, 1):
        report("event", event["kv"]["version"])


def hold_lease(name):
    lease = client.lease(10)
    while True:
        try:
            if lease.refresh() <= 0:
                return report("lost", name)
            report("renewed", name)
            time.sleep(10 / 3)
        except etcd3gw.exceptions.Etcd3Exception:
            time.sleep(0.1)


def put_steadily():
    while True:
        try:
            client.put(KEY, "python")
            report("put", int(time.time() * 1000))
        except etcd3gw.exceptions.Etcd3Exception as error:
            report("failed", error.detail_text)
        time.sleep(0.1)


for target, *args in [(report_events,), (hold_lease, "a"), (hold_lease, "b"), (put_steadily,)]:
    threading.Thread(target=target, args=args).start()
