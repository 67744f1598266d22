"""A pytest fixture with a real broker. Copy this file into your tests; it needs the `caudal` command in PATH."""

import json
import subprocess
from contextlib import contextmanager

import pytest


@contextmanager
def caudal_dev(*flags):
    """Runs `caudal dev` with further flags, and yields its addresses."""
    # With --control, the brokers stop when stdin is closed. So a killed pytest leaves none behind.
    command = ["caudal", "dev", "--port", "0", "--output", "json", "--control", "--no-console", "--timeout", "2m", *flags]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        line = process.stdout.readline()
        if not line:
            raise RuntimeError(f"caudal dev ended with exit code {process.wait()}; see its stderr")
        yield json.loads(line)
        # Each further line reports a broker that has failed.
        process.stdin.close()
        failures = process.stdout.read()
    if failures or process.returncode != 0:
        raise RuntimeError(f"caudal dev ended with exit code {process.returncode}: {failures}")


@pytest.fixture
def bootstrap_servers():
    """Each test gets a new broker, with the topic `orders`."""
    with caudal_dev("--topic", "orders=6") as kafka:
        yield kafka["bootstrapServers"]
