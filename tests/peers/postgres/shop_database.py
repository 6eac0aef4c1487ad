"""The shop of schema.sql on a running PostgreSQL."""
from pathlib import Path

from processes import MeasurementError
from tuned_postgres import Servers

HERE = Path(__file__).resolve().parent
OUTBOX_ROWS_PER_OPERATION = {"cart": 1, "checkout": 2, "checkout-statements": 2, "shopper": 4}


def create_shop(servers: Servers, filled_carts: int = 0) -> None:
    """Replaces the tables, so that no load pays for the dead rows of an earlier one."""
    servers.primary.sql(f"DROP SCHEMA public CASCADE; CREATE SCHEMA public;\n{(HERE / 'schema.sql').read_text()}", carts=filled_carts)
    servers.checkpoint()


def verify_shop(servers: Servers, workload: str, operations: int) -> None:
    servers.primary.sql("ANALYZE cart_lines, orders, order_lines, payments")
    servers.wait_for_standbys()
    check = f"SET enable_seqscan = on;\n{(HERE / 'check.sql').read_text()}"
    for server in servers.all:
        if faults := server.sql(check, events=operations * OUTBOX_ROWS_PER_OPERATION[workload]):
            raise MeasurementError(f"{workload} on PostgreSQL: {faults}")
