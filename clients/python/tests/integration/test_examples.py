"""Every example, and every program in the docs, runs unchanged and without warnings."""

import os
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from conftest import fresh_name

from gofka import Consumer, TopicPartition

CLIENT = Path(__file__).resolve().parents[2]
EXAMPLES = sorted(each.stem for each in (CLIENT / "examples").glob("*.py"))


@pytest.mark.parametrize("name", [each for each in EXAMPLES if each != "simple_consumer"])
def test_example_runs_without_warnings(bootstrap, name):
    def run(name):
        done = subprocess.run(
            [sys.executable, "-X", "dev", "-W", "error", str(CLIENT / "examples" / f"{name}.py")],
            env={**os.environ, "GOFKA_BOOTSTRAP": bootstrap, "PYTHONPATH": str(CLIENT / "src")},
            capture_output=True,
            text=True,
            timeout=120,
        )
        assert done.returncode == 0, done.stdout + done.stderr
        # In development mode, asyncio warns about slow callbacks, which a busy machine can cause.
        lines = [line for line in done.stderr.splitlines() if not line.startswith("Executing <")]
        assert not lines, done.stderr
        return done.stdout

    assert run(name)
    if name == "simple_producer":
        assert "records" in run("simple_consumer")


def documented_programs():
    text = (CLIENT / "README.md").read_text() + (CLIENT.parents[1] / "docs/python/guide.md").read_text()
    return [part.split("```")[0] for part in text.split("```python\n")[1:]]


def test_sigterm_example_commits_the_handled_records(bootstrap, make_topic, fill):
    topic, group = make_topic(1), fresh_name("workers")
    fill(topic, 20_000)
    program = documented_programs()[2].replace("localhost:9092", bootstrap).replace("greetings", topic).replace("workers", group)
    worker = subprocess.Popen(
        [sys.executable, "-c", program],
        env={**os.environ, "PYTHONPATH": str(CLIENT / "src")},
        stdout=subprocess.PIPE,
        text=True,
    )
    handled = [worker.stdout.readline() for _ in range(1_000)]
    worker.send_signal(signal.SIGTERM)
    handled += worker.stdout.readlines()
    assert worker.wait(60) == 0
    worker.stdout.close()
    assert 1_000 <= len(handled) < 20_000
    with Consumer(bootstrap_servers=bootstrap, group_id=group) as consumer:
        assert consumer.committed(TopicPartition(topic, 0)) == len(handled)


def test_documented_programs_run(bootstrap, make_topic):
    blocking, with_asyncio, _ = documented_programs()
    for program in (blocking, with_asyncio):
        program = program.replace("localhost:9092", bootstrap).replace("greetings", make_topic())
        done = subprocess.run(
            [sys.executable, "-X", "dev", "-W", "error", "-c", program],
            env={**os.environ, "PYTHONPATH": str(CLIENT / "src")},
            capture_output=True,
            text=True,
            timeout=60,
        )
        assert done.returncode == 0 and "hello" in done.stdout, done.stderr
