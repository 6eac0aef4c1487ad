"""What each test does over time, and its thresholds, as options for k6."""
import math
from dataclasses import dataclass
from typing import Any

from .inputs import Limits

# Points of (share of the duration, share of the peak load), with straight lines between them.
Shape = tuple[tuple[float, float], ...]
STEADY: Shape = ((0, 1), (1, 1))
RAMPS: Shape = ((0, 0), (0.2, 0.5), (0.4, 0.5), (0.6, 1), (0.9, 1), (1, 0))
SPIKE: Shape = ((0, 0.1), (0.3, 0.1), (0.35, 1), (0.65, 1), (0.7, 0.1), (1, 0.1))

GRACEFUL_STOP = "90s"  # longer than any timeout of a request, so that a request that hangs at the end is counted
RESPONSE_ALLOWANCE_S = 0.5  # assumed for all responses of one iteration
PICTURES_DELAY_S_MAX = 60
STOCK_MAX = 1_000_000


@dataclass(frozen=True)
class Profile:
    """The defaults of the script tools/k6/NAME.js."""
    shape: Shape
    users: int  # the peak in the closed model
    rate: float  # the peak in the open model, in iterations per second
    seconds: int
    think_s: float
    pauses: int  # think times per iteration
    counters: tuple[str, ...]  # must not stay at zero


PROFILES = {
    "smoke": Profile(STEADY, users=2, rate=1, seconds=30, think_s=0.1, pauses=10, counters=("orders_paid", "messages_delivered")),
    "orders": Profile(RAMPS, users=50, rate=10, seconds=300, think_s=1, pauses=4, counters=("orders_paid",)),
    "spike": Profile(SPIKE, users=100, rate=50, seconds=60, think_s=1, pauses=1, counters=("orders_paid",)),
    "chat": Profile(RAMPS, users=50, rate=5, seconds=120, think_s=1, pauses=6, counters=("messages_delivered",)),
    "soak": Profile(STEADY, users=10, rate=2, seconds=1800, think_s=1, pauses=6, counters=("orders_paid", "messages_delivered")),
}


@dataclass(frozen=True)
class Plan:
    name: str
    model: str
    users: int
    rate: float  # in the closed model, an estimate
    seconds: int
    think_s: float
    pictures: int
    limits: Limits

    @property
    def logins_needed(self) -> int:
        """k6 numbers the users of both scenarios together."""
        return self.users + (1 if self.pictures else 0)

    @property
    def stock(self) -> int:
        """Of the spike's product: half of the expected demand."""
        shape = PROFILES[self.name].shape
        mean_level = sum((end - start) * (first + last) / 2 for (start, first), (end, last) in zip(shape, shape[1:]))
        return min(math.ceil(self.rate * self.seconds * mean_level / 2), STOCK_MAX)


def make_plan(name: str, limits: Limits, *, model: str = "closed", users: int | None = None, rate: float | None = None,
              seconds: int | None = None, think_s: float | None = None, pictures: int = 0) -> Plan:
    profile = PROFILES[name]
    think_s = profile.think_s if think_s is None else think_s
    iteration_s = profile.pauses * think_s + RESPONSE_ALLOWANCE_S
    if model == "open":
        rate = rate or profile.rate
        users = users or math.ceil(2 * rate * iteration_s) + 2  # twice the expected concurrency
    else:
        users = users or profile.users
        rate = users / iteration_s
    return Plan(name, model, users, rate, seconds or profile.seconds, think_s, pictures, limits)


def user_scenario(plan: Plan) -> dict[str, Any]:
    shape = PROFILES[plan.name].shape
    peak = plan.users if plan.model == "closed" else plan.rate * 60  # per minute, because k6 takes whole numbers
    first, *targets = (math.ceil(round(peak * level, 6)) for _, level in shape)
    stages = [{"duration": f"{round((end - start) * plan.seconds * 1000)}ms", "target": target}
              for (start, _), (end, _), target in zip(shape, shape[1:], targets)]
    common = {"stages": stages, "gracefulStop": GRACEFUL_STOP}
    if plan.model == "closed":
        return {"executor": "ramping-vus", "startVUs": first, "gracefulRampDown": GRACEFUL_STOP, **common}
    return {"executor": "ramping-arrival-rate", "startRate": first, "timeUnit": "1m", "preAllocatedVUs": plan.users, **common}


def thresholds(plan: Plan) -> dict[str, list[str]]:
    latency = f"p(95)<{plan.limits.p95_ms:g}"
    counters = PROFILES[plan.name].counters
    chosen = {"request_duration": [latency], "request_failed": [f"rate<{plan.limits.error_ratio:g}"], "script_errors": ["count==0"]}
    chosen |= {counter: ["count>0"] for counter in counters}
    if "messages_delivered" in counters:
        chosen["delivery_duration"] = [latency]
    if plan.name == "spike":
        chosen["orders_paid"].append(f"count<={plan.stock}")
    if plan.model == "open" or plan.pictures:
        chosen["dropped_iterations"] = ["count==0"]
    return chosen


def k6_options(plan: Plan) -> dict[str, Any]:
    scenarios = {"users": user_scenario(plan)}
    if plan.pictures:
        # The script keeps the pace. An arrival-rate executor would skip pictures after a slow response, and leave caches unfilled.
        scenarios["pictures"] = {"executor": "shared-iterations", "exec": "pictures", "vus": 1, "iterations": plan.pictures,
                                 "maxDuration": f"{plan.seconds + PICTURES_DELAY_S_MAX}s", "gracefulStop": GRACEFUL_STOP}
    return {"scenarios": scenarios, "thresholds": thresholds(plan), "systemTags": ["name", "scenario"], "noCookiesReset": True,
            "summaryTrendStats": ["count", "p(95)"], "maxRedirects": 0, "setupTimeout": "5m", "teardownTimeout": "5m"}
