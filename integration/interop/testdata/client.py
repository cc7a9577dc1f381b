"""Prints with python3-cups.

Usage: client.py setServer|host HOST:PORT list | print PRINTER FILE NAME=VALUE... | cancel
"""

import sys

import cups

how, server, command, *args = sys.argv[1:]
if how == "setServer":
    cups.setServer(server)
    connection = cups.Connection()
else:
    host, port = server.split(":")
    connection = cups.Connection(host=host, port=int(port))

if command == "list":
    print(*connection.getPrinters())
elif command == "print":
    printer, file, *options = args
    connection.printFile(printer, file, "Report", dict(option.split("=") for option in options))
elif command == "cancel":
    (job,) = connection.getJobs(my_jobs=True)
    connection.cancelJob(job)
