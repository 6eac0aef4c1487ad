"""Samples a node's resident memory, and decides whether it is flat."""
import http.client
import re
from contextlib import closing
from dataclasses import dataclass
from statistics import fmean
from urllib.parse import urlsplit

from .results import Check

SAMPLES_PER_RUN = 360
SAMPLES_PER_THIRD_MIN = 5
SCRAPE_TIMEOUT_S = 10


class ScrapeError(Exception):
    pass


@dataclass(frozen=True)
class MemorySample:
    elapsed_s: float
    resident_bytes: float
    process_start_s: float


def scrape(url: str, key: str, elapsed_s: float) -> MemorySample:
    address = urlsplit(url)
    connect: type[http.client.HTTPConnection] = http.client.HTTPSConnection if address.scheme == "https" else http.client.HTTPConnection
    try:
        with closing(connect(address.netloc, timeout=SCRAPE_TIMEOUT_S)) as connection:
            connection.request("GET", "/metrics", headers={"Authorization": f"Bearer {key}"} if key else {})
            response = connection.getresponse()
            text = response.read().decode(errors="replace")
    except (OSError, http.client.HTTPException) as error:
        raise ScrapeError(f"GET {url}/metrics: {error}") from error
    resident, start = (re.search(rf"^{name} ([\d.e+]+)$", text, re.M) for name in ("process_resident_memory_bytes", "process_start_time_seconds"))
    if not (resident and start):
        hint = "set METRICS_KEY to an API key with the scope metrics:read" if response.status in (401, 403) else "no process metrics"
        raise ScrapeError(f"GET {url}/metrics: {response.status}: {hint}")
    return MemorySample(elapsed_s, float(resident[1]), float(start[1]))


def thirds(samples: list[MemorySample], seconds: int) -> list[list[float]]:
    """The resident bytes in each third of the run."""
    return [[sample.resident_bytes for sample in samples if third <= 3 * sample.elapsed_s / seconds < third + 1] for third in range(3)]


def check_memory(samples: list[MemorySample], seconds: int, growth_ratio_max: float) -> list[Check]:
    """Caches fill during the first third. Write buffers then fill and empty in cycles, so the other thirds are compared by their means."""
    _, middle, last = thirds(samples, seconds)
    growth = fmean(last) / fmean(middle) - 1 if min(len(middle), len(last)) >= SAMPLES_PER_THIRD_MIN else None
    processes = len({sample.process_start_s for sample in samples})
    return [Check("memory_growth", f"ratio<{growth_ratio_max:g}", growth, growth is not None and growth < growth_ratio_max),
            Check("node_processes", "count==1", processes, processes == 1)]
