"""A client for printq that prints exactly once. Install its folder with pip, or copy this file: it needs only Python 3.9 or later.

docs/programming.md in printq's sources is the guide. To trust the cluster's certificate, set SSL_CERT_FILE.
"""

from __future__ import annotations

import atexit
import contextlib
import functools
import http.client
import json
import logging
import math
import os
import re
import ssl
import threading
import time
import urllib.parse
import uuid
from collections.abc import Iterator
from typing import Any, Literal, TypedDict, cast

_SETTLED = ("completed", "canceled", "aborted", "held")
_RETRY = (408, 502, 503, 504, 507)
_BROKEN = (OSError, http.client.HTTPException, json.JSONDecodeError, UnicodeDecodeError)  # the last two: an answer that broke off
_HUNG_UP = (ConnectionError, ssl.SSLEOFError, ssl.SSLZeroReturnError)
_PIECE = 16 << 10  # bytes of a request that are sent at a time, and that a slow line carries in a second
_IDLE_MOST, _IDLE_SECONDS = 16, 30  # how many unused connections are kept, and for how long: a firewall may forget them


class Doubt(TypedDict, total=False):
    """Between at_least and at_most of the job's units, such as "label" or "sheet", came out."""

    id: int
    unit: str
    at_least: int
    at_most: int
    why: str


class Job(TypedDict, total=False):
    """The main fields of a job. /openapi.json describes all."""

    id: int
    printer: str
    name: str
    key: str
    state: Literal["pending", "held", "processing", "stopped", "completed", "canceled", "aborted"]
    output: Literal["confirmed", "sent"]  # "sent": the printer has not confirmed the paper
    reason: str
    waits: str  # a sentence for a person
    wait_cause: str  # the same as a keyword, such as "paused"
    needs_person: str  # set if only a person can make the job move, such as "printer-stopped"
    needs_attention: bool  # set with needs_person, and also at a paused printer or an absent site
    in_doubt: Doubt
    warnings: list[dict[str, str]]


class Result(TypedDict, total=False):
    """What an action has done with the job id. After a reprint, job is the new job. problem says why the job was refused."""

    id: int
    status: int
    job: Job
    problem: dict[str, Any]


class Refused(Exception):
    """An error that a retry does not cure. problem is the response's body (RFC 9457)."""

    def __init__(self, status: int, problem: dict[str, Any]) -> None:
        super().__init__(f"{problem.get('detail')} (status {status})")
        self.status, self.problem = status, problem


class JobsRefused(Refused):
    """An action was refused for the jobs in refused, and was carried out for the other jobs in results."""

    def __init__(self, results: list[Result], refused: list[Result]) -> None:
        super().__init__(refused[0]["status"], refused[0]["problem"])
        self.args = (f"{len(refused)} of {len(results)} jobs were refused, first job {refused[0]['id']}: {self}",)
        self.results, self.refused = results, refused


class LogGap(Refused):
    """The log cannot be continued: the next lines are deleted (410), or it has another history (409)."""


class Unavailable(Exception):
    """No member has answered. The request may have been carried out: repeat it later, with the same key."""


class Client:
    """Talks to one member until that fails, and then to the next. Threads may share a client."""

    def __init__(self, members: str, token: str = "", *, timeout: float = 60, silence: float = 45) -> None:
        """members has addresses or URLs, separated by commas, as in PRINTQ_SERVER.

        A request is retried for timeout seconds. follow leaves a member that has sent nothing for silence seconds.
        """
        self._members = [_url(member.strip()) for member in members.split(",")]
        self._headers = {"Authorization": f"Bearer {token}"} if token else {}
        self._timeout, self._silence = timeout, silence
        self._current = 0
        self._failures: dict[int, str] = {}

    def submit(self, printer: str, document: str | bytes, *, key: str, **fields: Any) -> Job:
        """Makes one job for each key, however often it is called. fields are those of jobs:json, such as name, copies and options."""
        if not key or not isinstance(key, str):
            raise ValueError('a submit needs a string as its idempotency key, such as "order-1042"')
        path = f"/v1/printers/{urllib.parse.quote(printer, safe='')}/jobs"
        if isinstance(document, str):
            return cast(Job, self.call("POST", f"{path}:json", {**fields, "text": document}, key=key))
        data = document if isinstance(document, bytes) else memoryview(document).tobytes()
        return cast(Job, self.call("POST", f"{path}?{_query(**fields)}", data, key=key))

    def wait(self, job: Job, seconds: float = math.inf, *, attention: bool = False) -> Job:
        """Returns the job once it has ended or is held for a person, or as it is after that many seconds.

        With attention, it also returns once the job waits for a person, as when its printer has a jam or is paused.
        """
        end = time.monotonic() + seconds
        while job["state"] not in _SETTLED and (left := end - time.monotonic()) > 0:
            wait = math.ceil(min(left, 5))
            job = self.call("GET", f"/v1/jobs/{job['id']}?wait={wait}s&until={'attention' if attention else 'settled'}", wait=wait)
            if attention and job.get("needs_attention"):
                break
        return job

    def cancel(self, **selection: Any) -> list[Result]:
        """Cancels jobs=[IDs], the jobs under="a/key", or those of printer="name" with all=True. starting and user narrow the last two.

        Like the other actions, it raises JobsRefused if any job is refused, and takes an idempotency key as key.
        """
        return self._act("cancel", **selection)

    def hold(self, **selection: Any) -> list[Result]:
        """Holds jobs, which are selected as in cancel."""
        return self._act("hold", **selection)

    def release(self, **selection: Any) -> list[Result]:
        """Releases jobs, which are selected as in cancel."""
        return self._act("release", **selection)

    def move(self, *, to: str, **selection: Any) -> list[Result]:
        """Moves jobs, which are selected as in cancel, to another printer in their order."""
        return self._act("move", to=to, **selection)

    def reprint(self, *, key: str, **selection: Any) -> list[Result]:
        """Prints jobs again, once for each key. They are selected as in cancel, and to names another printer.

        labels or pages chooses a part of each job, such as "3" or "17-19".
        """
        if not key:
            raise ValueError('a reprint needs an idempotency key, such as "w7-reprint-1"')
        return self._act("reprint", key=key, **selection)

    def _act(self, action: str, key: str = "", **fields: Any) -> list[Result]:
        results: list[Result] = self.call("POST", f"/v1/jobs:{action}", fields, key=key or str(uuid.uuid4()))
        if refused := [result for result in results if "problem" in result]:
            raise JobsRefused(results, refused)
        return results

    def resolve(self, job: Job, came_out: int, **fields: Any) -> Job:
        """Answers the job's doubt with what a person has counted, in the doubt's unit. The rest then prints."""
        doubt = job["in_doubt"]["id"]
        return cast(Job, self.call("POST", f"/v1/jobs/{job['id']}/resolve", {**fields, "doubt": doubt, "came_out": came_out}, key=f"doubt-{doubt}"))

    def call(self, method: str, path: str, body: Any = None, *, key: str = "", wait: float = 0) -> Any:
        """Sends JSON, or bytes as they are, to any route. A change needs a key, since it may be sent twice. wait is how long the path asks to wait."""
        raw = isinstance(body, bytes)
        data = body if raw or body is None else json.dumps(body).encode()
        headers = {"Content-Type": "application/octet-stream" if raw else "application/json"}
        if key:
            headers["Idempotency-Key"] = key.encode().decode("latin-1")
        began = time.monotonic()
        while (spent := time.monotonic() - began) < self._timeout:
            member = self._current
            limit = 3 + spent / 2  # short for a member that hangs, then longer for a slow network
            try:
                with self._open(member, method, path, data, {**headers, "Prefer": f"wait={int(limit) - 1}"}, limit + wait) as response:
                    return json.loads(response.read() or "null")
            except Refused as error:
                if error.status not in _RETRY:
                    raise
                self._leave(member, error)
            except _BROKEN as error:
                self._leave(member, error)
        raise Unavailable(f"no member has answered: repeat the request later, with the same key ({'; '.join(self._failures.values())})")

    def follow(self, after: dict[str, Any] | None = None) -> Iterator[dict[str, Any]]:
        """Yields each line of the audit log once, without end: those after a line's seq and hash, or all that are kept."""
        position = f"from={after['seq'] + 1}&hash={after['hash']}" if after else "from=beginning"
        while True:
            member = self._current
            try:
                with self._open(member, "GET", f"/v1/log?follow=true&{position}", None, {}, self._silence) as response:
                    for line in map(json.loads, response):
                        if "seq" in line:
                            position = f"from={line['seq'] + 1}&hash={line['hash']}"
                            yield line
                        elif "problem" in line:
                            raise Refused(line["problem"]["status"], line["problem"])
                self._leave(member, "it has ended the stream")
            except Refused as error:
                if error.status in (409, 410):
                    raise LogGap(error.status, error.problem) from None
                if error.status < 500:
                    raise
                self._leave(member, error)
            except _BROKEN as error:
                self._leave(member, error)

    @contextlib.contextmanager
    def _open(self, member: int, method: str, path: str, data: bytes | None, headers: dict[str, str], seconds: float) -> Iterator[http.client.HTTPResponse]:
        url = urllib.parse.urlsplit(self._members[member])
        tls = None if url.scheme == "http" else _tls(os.environ.get("SSL_CERT_FILE"), os.environ.get("SSL_CERT_DIR"))
        connection, response = _idle.take((url.netloc, tls)), None
        request = (method, url.path + path, data, {**self._headers, **headers}, seconds)
        try:
            if connection:
                with contextlib.suppress(*_HUNG_UP):  # a member closes idle connections, which is no failure
                    response = self._send(connection, *request)
            if not response:
                if connection:
                    connection.close()
                connection = http.client.HTTPSConnection(url.netloc, context=tls) if tls else http.client.HTTPConnection(url.netloc)
                connection.timeout = seconds
                connection.connect()
                response = self._send(connection, *request)
            with response:
                if response.status >= 300:
                    text = response.read().decode(errors="replace")
                    ours = response.headers.get_content_type() == "application/problem+json"  # a proxy's is not
                    raise Refused(response.status, json.loads(text) if ours else {"detail": text.strip()[:200]})
                self._failures.pop(member, None)
                yield response
                if connection and connection.sock and response.isclosed():  # all of it was read
                    _idle.put((url.netloc, tls), connection)
                    connection = None
        finally:
            if connection:
                connection.close()

    def _send(
        self, connection: http.client.HTTPConnection, method: str, path: str, data: bytes | None, headers: dict[str, str], seconds: float
    ) -> http.client.HTTPResponse:
        connection.sock.settimeout(seconds)
        body = self._pieces(data, connection, seconds) if data and len(data) > _PIECE else data
        length = {"Content-Length": str(len(data))} if data else {}
        with contextlib.suppress(*_HUNG_UP):  # a member may refuse a large document before all of it is sent
            connection.request(method, path, body, {**headers, **length})
        return connection.getresponse()

    def _pieces(self, data: bytes, connection: http.client.HTTPConnection, seconds: float) -> Iterator[bytes]:
        """Limits the time for each piece, not for the whole upload. Earlier pieces may still be in network buffers, and extend the limit.

        The longer the upload has made progress, the slower the line is, and the longer those buffers may take to drain.
        """
        began = time.monotonic()
        for sent in range(0, len(data), _PIECE):
            connection.sock.settimeout(seconds + min(sent / _PIECE, self._timeout / 2 + time.monotonic() - began))
            yield data[sent : sent + _PIECE]

    def _leave(self, member: int, why: object) -> None:
        failure = f"{self._members[member]}: {why}"
        if self._failures.get(member) != failure:  # once, not at every retry
            logging.getLogger("printq").warning("%s", failure)
        self._failures[member] = failure
        _tls.cache_clear()  # the file of trusted certificates may have changed
        self._current = (member + 1) % len(self._members)
        time.sleep(0.2)


class _Idle:
    """The connections that no request uses. All clients share them, so that a program may make a client for each request."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._kept: list[tuple[object, float, http.client.HTTPConnection]] = []  # oldest first, each with its destination and its last use

    def take(self, destination: object) -> http.client.HTTPConnection | None:
        self.close(_IDLE_SECONDS)
        with self._lock:
            found = [i for i, kept in enumerate(self._kept) if kept[0] == destination]
            return self._kept.pop(found[-1])[2] if found else None

    def put(self, destination: object, connection: http.client.HTTPConnection) -> None:
        with self._lock:
            self._kept.append((destination, time.monotonic(), connection))
        self.close(_IDLE_SECONDS)

    def close(self, seconds: float = 0) -> None:
        """Closes the connections that have been unused for that long, and those that are too many."""
        with self._lock:
            while self._kept and (len(self._kept) > _IDLE_MOST or time.monotonic() - self._kept[0][1] >= seconds):
                self._kept.pop(0)[2].close()

    def after_fork(self) -> None:
        """A child process must not use its parent's connections, or wait for a thread that it does not have."""
        self._lock = threading.Lock()
        self.close()


_idle = _Idle()
atexit.register(_idle.close)
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_idle.after_fork)


@functools.lru_cache(maxsize=1)
def _tls(*_environment: str | None) -> ssl.SSLContext:
    """Loading the trusted certificates takes far longer than a request. The arguments are the variables that name them."""
    return ssl.create_default_context()


def _query(options: dict[str, str] | None = None, format: str | None = None, **fields: Any) -> str:
    """Returns the fields of jobs:json as the parameters of jobs. The default format says that the body is the document, whatever it looks like."""
    given = {name: value for name, value in fields.items() if value not in (None, "")}
    given |= {f"options[{name}]": "" if value is None else value for name, value in (options or {}).items()}
    given["format"] = format or "application/octet-stream"
    return urllib.parse.urlencode({name: json.dumps(value) if isinstance(value, bool) else value for name, value in given.items()})


def _url(member: str) -> str:
    """An address without a scheme gets TLS, unless it is on this machine, and by default the port 8631."""
    if not member:
        raise ValueError("a member's address is empty: give HOST:PORT,HOST:PORT,HOST:PORT")
    if "://" in member:
        return member.rstrip("/")
    address = member if re.search(r":\d+$", member) else f"{member}:8631"
    return ("http://" if re.match(r"(localhost|127\.[\d.]+|\[::1\]):", address) else "https://") + address
