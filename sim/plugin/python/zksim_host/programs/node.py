"""Takes the steps of one copy, in a process of its own."""
from __future__ import annotations

import gc
import importlib
import json
import os
import platform
import resource
import signal
import sys
import threading
import types
from os import environ
from typing import Any, BinaryIO

import zksim
from zksim_host import loops
from zksim_host.programs import (addresses, assertions, attributes, calls, confinement, deadlock, facts, files, holders,
                                 identities, inspection, queued, scheduler, serving, sockets, stacks, system, threads,
                                 unsupported, volumes)
from zksim_host.programs.scheduler import NEVER, outputs
from zksim_host.programs.sources import NAME_VARIABLES, Program, Setup, variables_of

DONE = '{"done":true}\n'
# Python's own moment for a collection depends on what it has compiled, and __del__() would show it.
STEPS_BETWEEN_COLLECTIONS = 2000
MS_BETWEEN_SEARCHES = 2000
BUSY_WAIT_MS = 500


def limit_memory(octets: int) -> None:
    soft, hard = resource.getrlimit(resource.RLIMIT_AS)
    if octets < (sys.maxsize if soft == resource.RLIM_INFINITY else soft):
        resource.setrlimit(resource.RLIMIT_AS, (octets, hard))


def run_main(program: Program) -> None:
    module = sys.modules["__main__"] = types.ModuleType("__main__")
    module.__file__ = program.path
    status: object = None
    if program.has_volumes:  # a template does not know what is on them
        scheduler.become_copy()
    try:
        try:
            if program.package:
                module.__package__ = importlib.import_module(program.package).__name__
            exec(assertions.load(program.path) if facts.is_on else program.code, vars(module))
        except SystemExit as error:
            if isinstance(error.__context__, AssertionError):
                stacks.fail(error.__context__)
            status = error.code
        except KeyboardInterrupt:
            status = 128 + signal.SIGINT
        if status is not None and not isinstance(status, int):
            print(status, file=sys.stderr)
        threads.join_all()
        while system.exit_functions:
            function, arguments, options = system.exit_functions.pop()
            function(*arguments, **options)
        sys.stdout.flush()
    except SystemExit:
        pass
    except BaseException as error:
        if stacks.report_connection_error(error):
            scheduler.end({"exit": 1, "is_reported": True})
        stacks.fail(error, cannot_start=not sockets.has_dialed and not isinstance(error, (AssertionError, MemoryError)))
    system.exit_at_once(status if isinstance(status, int) else status is not None)


class Node:
    def __init__(self, setup: Setup, channel: int) -> None:
        self.program, self.channel = setup.program, channel
        self.seed, self.armed, self.next_search = -1, NEVER, 0
        hosts = addresses.name_servers(setup.servers)
        sys.argv[:] = self.program.enter({"ZKSIM_HOSTS": hosts, **variables_of(setup.name)})
        if self.program.variables.get("ZKSIM_MEMORY", "").isdigit():
            limit_memory(int(self.program.variables["ZKSIM_MEMORY"]) << 20)
        confinement.enter_copy()
        if setup.is_inspected:
            inspection.install(self.program)
        if setup.is_inspected or self.program.has_volumes:
            files.install()
        if self.program.has_volumes:
            volumes.install()
        if self.program.variables.get("ZKSIM_WRITES") == "print":
            system.print_writes()
        setattr(platform, "_uname_cache", None)  # uuid has filled it before the copy had a name
        sys.path[:0] = self.program.import_folders
        calls.known_folders[:] = sys.path
        stacks.file_at(self.program.path)
        signal.signal(signal.SIGINT, signal.default_int_handler)
        signal.signal(signal.SIGXCPU, self.interrupt)
        identities.count_from_start()
        unsupported.install()
        scheduler.main.green.run = lambda: run_main(self.program)
        threads.launch(threading.main_thread(), scheduler.main)

    def run_beginning(self) -> None:
        if not self.program.is_given_name:
            system.follow_variables(NAME_VARIABLES)
        scheduler.run_template()

    def start(self, name: str, start: dict[str, Any]) -> None:
        zksim._simulator.name, zksim._simulator.roles = name, {node["name"]: node["role"] for node in start["nodes"]}
        addresses.name_copies(name, zksim._simulator.roles)
        if not self.program.is_given_name:
            environ.update(variables_of(name))
        system.process_id = 1000 + 64 * system.entropy.randrange(60000) + zksim.number()

    def interrupt(self, number: int, frame: types.FrameType | None) -> None:
        signal.signal(signal.SIGXCPU, signal.SIG_IGN)  # in the sandbox it arrives twice
        task, trace = scheduler.current, "\n".join(stacks.of_all())

        def report(place: str) -> None:
            outputs.clear()
            why = "%s computes without waiting; it is probably in an endless loop (%s)" % (task.thread.name, place or sys.argv[0])
            self.answer(json.dumps({"fail": why, "trace": trace}) + "\n")

        loops.find(task.green.gr_frame or frame, [Node.answer], report)

    def take_timer(self, name: str) -> None:
        if name == "wake":
            self.armed = NEVER
        elif name == "deadlock":
            scheduler.ending = {**deadlock.report_blockage(), "trace": ""}  # `end` has printed the stacks
        else:
            scheduler.ending = deadlock.find_in_copy() or scheduler.ending
            if scheduler.ending is None:
                system.say("\n".join(stacks.of_all()))
                inspection.end_run()
                outputs.append('{"observe":"at-end","values":[%d]}\n' % deadlock.blockage())

    def step(self, line: dict[str, Any]) -> str:
        """Returns the last line."""
        scheduler.now, scheduler.wall = line["monotonic"], line["wall"]
        if line["seed"] != self.seed:
            self.seed = line["seed"]
            system.seed(self.seed)
        if self.program.has_volumes:
            volumes.begin_step(line)
        if "stream" in line:
            sockets.take(line)
        elif "incoming" in line:
            sockets.take_incoming(line["src"], line["incoming"])
        elif "request" in line:
            serving.take(line)
        elif "timer" in line:
            self.take_timer(line["timer"])
        else:
            self.start(line["dest"], line["start"])
        if "backlog" not in line:
            scheduler.run()
        if self.program.has_volumes:
            volumes.end_step()
        if attributes.writers:
            attributes.end_step()
        if queued.unsent or queued.starting:
            queued.end_step()
        if scheduler.ending is None and scheduler.polled_ms >= BUSY_WAIT_MS and self.program.variables.get("ZKSIM_BUSY_WAIT") == "fail":
            why = "a loop tests a flag or the clock without ever waiting; use Event.wait() or time.sleep()"
            scheduler.ending = {"fail": why, "trace": "\n".join(stacks.of_all())}
        if scheduler.ending is None and scheduler.now >= self.next_search and "backlog" not in line:
            self.next_search = scheduler.now + MS_BETWEEN_SEARCHES
            scheduler.ending = deadlock.find_in_copy() or scheduler.ending
        if scheduler.ending is not None:
            return self.end(scheduler.ending)
        due = min(scheduler.next_due(), self.next_search + deadlock.PATIENCE_MS)
        if "backlog" in line:  # the threads run in the first step that has no backlog
            due = scheduler.now + 1
        if due != self.armed:
            self.armed = due
            outputs.append('{"arm":"wake","ms":%d}\n' % (due - scheduler.now))
        return DONE

    def end(self, last: dict[str, Any]) -> str:
        restarts = self.program.variables.get("ZKSIM_RESTART") == "always"
        if "exit" in last and not last.get("is_reported") and (sockets.has_dialed or last["exit"] == 0):
            holders.let_go(lambda hold: True)
            words = "%s exits with status %d" % (sys.argv[0], last["exit"]) + (": " + system.Output.last_line) * bool(system.Output.last_line and last["exit"])
            if last["exit"] != 0 or not restarts:
                facts.report("exits", words, last["exit"], calls.disconnected_ms_ago(), calls.has_lost_session)
        if last.get("exit") == 0:  # after `exit` chaos and the quiet phase would start it again
            for own in list(sockets.streams.values()):
                own.release()
            zksim._simulator.end_beliefs()
            system.say("%s has ended" % sys.argv[0])
            return '{"exit":0}\n' if restarts else DONE
        if "exit" in last and not sockets.has_dialed:
            words = system.Output.last_line or "check its arguments"
            last = {"fail": "%s exits with status %d before it connects: %s" % (sys.argv[0], last["exit"], words), "unsupported": "unconnected"}
        elif "exit" in last and facts.is_on:
            last = {"exit": last["exit"]}
        elif "exit" in last and calls.has_connected and not calls.has_lost_connection:  # otherwise it is a usual way to recover
            words = ": " + system.Output.last_line if system.Output.last_line else ""
            last = {"fail": "%s exits with status %d%s" % (sys.argv[0], last["exit"], words), "trace": "\n".join(stacks.of_all())}
        return json.dumps(last) + "\n"

    def answer(self, last: str) -> None:
        data = ("".join(outputs) + last).encode()
        outputs.clear()
        written = os.write(self.channel, data)
        while written < len(data):
            written += os.write(self.channel, memoryview(data)[written:])

    def serve(self, inputs: BinaryIO) -> None:
        parse = getattr(json.JSONDecoder(), "scan_once")
        for count, text in enumerate(inputs, 1):
            if count % STEPS_BETWEEN_COLLECTIONS == 0:  # in a thread, because __del__() may wait
                threading.Thread(target=gc.collect, name="collector", daemon=True).start()
            self.answer(self.step(parse(text.decode(), 0)[0]) if scheduler.ending is None else DONE)
