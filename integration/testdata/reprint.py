"""Prints each line of its input as a label, and answers with a line: "ok", or the error.

Usage: reprint.py pycups|lpd HOST PRINTER

pycups alternates between two connections that stay open, as the workers of a web application do.
lpd always uses the job number 001, as some libraries do.
"""

import itertools
import socket
import sys
import tempfile

import cups

how, host, printer = sys.argv[1:]
workers = itertools.cycle([cups.Connection(host=host, port=631) for _ in range(2)])


def pycups(label):
    with tempfile.NamedTemporaryFile(suffix=".txt") as file:
        file.write(label)
        file.flush()
        next(workers).printFile(printer, file.name, "label", {})


def lpd(label):
    control = b"Happ\nPerp\nldfA001app\nNlabel\n"
    with socket.create_connection((host, 515), timeout=30) as s:
        for step in (
            b"\2%s\n" % printer.encode(),
            b"\2%d cfA001app\n" % len(control),
            control + b"\0",
            b"\3%d dfA001app\n" % len(label),
            label + b"\0",
        ):
            s.sendall(step)
            if s.recv(1) != b"\0":
                raise OSError("not acknowledged")


for line in sys.stdin.buffer:
    try:
        {"pycups": pycups, "lpd": lpd}[how](line)
        print("ok", flush=True)
    except (OSError, cups.IPPError) as error:
        print(repr(error), flush=True)
