"""The common main loop of the Python drivers: commands as JSON lines on stdin, responses as JSON lines on stdout.

A driver passes an object to `serve`. Its methods have the names of the commands (create_topic for createTopic). Each
call runs in a separate thread and gets the command as a dict. A method returns its result or raises an exception.
`describe` converts the exception to a name, an error code and a message.
"""

import base64
import json
import os
import re
import sys
import threading


def to_bytes(text):
    return None if text is None else base64.b64decode(text)


def to_text(data):
    return None if data is None else base64.b64encode(data).decode()


_answers = os.fdopen(os.dup(1), "w", encoding="utf-8")
_lock = threading.Lock()
# Output of a library must not mix with the responses.
os.dup2(2, 1)


def tell(message):
    """Writes a response or an event."""
    with _lock:
        _answers.write(json.dumps(message) + "\n")
        _answers.flush()


def serve(driver, describe):
    def run(command):
        method = re.sub("[A-Z]", lambda letter: "_" + letter[0].lower(), command["op"])
        try:
            tell({"id": command["id"], "result": getattr(driver, method)(command) or {}})
        except Exception as error:
            tell({"id": command["id"], "error": describe(error)})

    tell({"event": "ready"})
    for line in sys.stdin:
        # Commands run concurrently.
        threading.Thread(target=run, args=(json.loads(line),), daemon=True).start()
    os._exit(0)
