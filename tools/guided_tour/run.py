"""Starts the deployment, runs the steps, and keeps the logs of a failure."""
import shutil
import time
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path

from . import applications, deployment, failures, ordering, simulation
from .install import TOUR_FOLDER
from .steps import STEPS
from .terminal import Failure, heading, pause

LOG_FOLDER = TOUR_FOLDER / "logs"
ACTIONS: dict[str, Callable[[deployment.Deployment], None]] = {
    "browse": ordering.browse, "order": ordering.order, "stock": ordering.stock, "pay": ordering.pay, "follow": ordering.follow,
    "partners": ordering.partners, "sensor": applications.sensor, "support": applications.support, "sale": applications.sale,
    "barcode": applications.barcode, "close": applications.close, "failover": failures.failover, "regions": failures.regions,
    "replay": simulation.replay, "repl": simulation.repl,
}


def keep_logs(folder: Path) -> str:
    """Returns a sentence for the failure's message."""
    try:
        shutil.rmtree(LOG_FOLDER, ignore_errors=True)
        LOG_FOLDER.mkdir(parents=True, exist_ok=True)
        for file in (*folder.glob("*/*.log"), *folder.glob("rabbitmq/log/*.log"), *folder.glob("*.toml")):
            shutil.copyfile(file, LOG_FOLDER / "-".join(file.relative_to(folder).parts))
    except OSError as error:
        return f"The logs could not be kept: {error}"
    return f"The logs are in {LOG_FOLDER}."


def check_nodes_run(shop: deployment.Deployment) -> None:
    """A cluster hides the crash of one node from the steps."""
    for node in (*shop.regions.east.nodes, *shop.regions.west.nodes):
        if node.process and node.process.poll() is not None:
            raise Failure(f"the node {node.folder.name} has ended with {node.process.returncode}")


def run_steps(names: list[str], folder: Path, pause_s: int) -> str:
    """Returns a summary."""
    began, stage = time.monotonic(), "startup"
    with ExitStack() as stack:
        try:
            heading("Starting on 127.0.0.1")
            shop = deployment.start(folder, [STEPS[name] for name in names], stack)
            for number, name in enumerate(names, 1):
                if number > 1:
                    pause(pause_s)
                stage = f"step `{name}`"
                heading(f"[{number}/{len(names)}] {STEPS[name].title}")
                ACTIONS[name](shop)
                check_nodes_run(shop)
        except Exception as error:  # the clients and the tests' wrappers each have their own exceptions
            reason = str(error) if isinstance(error, (Failure, AssertionError)) else f"{type(error).__name__}: {error}"
            raise Failure(f"{stage}: {reason}\n{keep_logs(folder)}") from error
    return f"{len(names)} of {len(STEPS)} steps ran and passed in {time.monotonic() - began:.0f} s."
