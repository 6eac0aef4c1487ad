"""`bv model train` on the simulated transactions of the Fraud Detection Handbook, with the book's time split.

BV_HANDBOOK_DATA is the folder `data` of github.com/Fraud-Detection-Handbook/simulated-data-raw. Its files are Python
pickles, which can run code when they are read.

The book trains on one week, waits a week for labels, and tests on the third. A test day leaves out the customers who
are known to be defrauded by then. Every feature uses only labels that are at least a week old."""
import math
import os
import unittest
from bisect import bisect_right
from collections import defaultdict
from datetime import date, timedelta
from pathlib import Path

from model_node import ModelTest

DATA = os.environ.get("BV_HANDBOOK_DATA")
TRAINING_START = date(2018, 7, 25)
BASELINE_AUC, BASELINE_AVERAGE_PRECISION = 0.871, 0.606
DAY_S, WEEK_DAYS, WINDOW_DAYS = 86400, 7, (1, 7, 30)
BOOK_FEATURES = ["amount", "weekend", "night",
                 *(f"{name}_{days}d" for days in WINDOW_DAYS for name in ("customer_count", "customer_mean", "terminal_count", "terminal_risk"))]
MORE_FEATURES = ["log_amount", "log_amount_ratio", "amount_excess", "terminal_last_was_fraud"]


class History:
    """The values of one customer or terminal, in the order of time."""

    def __init__(self):
        self.times, self.sums = [], [0]

    def add(self, time, value):
        self.times.append(time)
        self.sums.append(self.sums[-1] + value)

    def count_and_mean(self, end, days):
        first, last = bisect_right(self.times, end - days * DAY_S), bisect_right(self.times, end)
        return last - first, (self.sums[last] - self.sums[first]) / max(last - first, 1)

    def latest(self, end):
        last = bisect_right(self.times, end)
        return self.sums[last] - self.sums[last - 1] if last else 0


def transactions(day):
    import pandas
    table = pandas.read_pickle(Path(DATA) / f"{day}.pkl").sort_values("TRANSACTION_ID")
    for row in table.itertuples():
        yield int(row.TX_DATETIME.timestamp()), int(row.CUSTOMER_ID), int(row.TERMINAL_ID), float(row.TX_AMOUNT), int(row.TX_FRAUD)


def split_examples(start):
    """The training and the test rows: BOOK_FEATURES, MORE_FEATURES and the label."""
    customers, terminals = defaultdict(History), defaultdict(History)
    first_fraud_day, training, test = {}, [], []
    for number in range(-WEEK_DAYS - max(WINDOW_DAYS), 3 * WEEK_DAYS):
        day = start + timedelta(days=number)
        for time, customer, terminal, amount, fraud in transactions(day):
            earlier_count, usual = customers[customer].count_and_mean(time, 30)
            customers[customer].add(time, amount)
            terminals[terminal].add(time, fraud)
            if fraud and number >= 0:
                first_fraud_day.setdefault(customer, number)
            is_tested = number >= 2 * WEEK_DAYS and first_fraud_day.get(customer, number) >= number - WEEK_DAYS
            if not (0 <= number < WEEK_DAYS or is_tested):
                continue
            labelled_until = time - WEEK_DAYS * DAY_S
            row = [amount, int(day.weekday() >= 5), int(time % DAY_S // 3600 <= 6)]
            for days in WINDOW_DAYS:
                row += [*customers[customer].count_and_mean(time, days), *terminals[terminal].count_and_mean(labelled_until, days)]
            ratio = math.log((amount + 1) / (usual + 1)) if earlier_count else math.nan
            excess = max(ratio - math.log(2), 0) if earlier_count else math.nan
            row += [math.log1p(amount), ratio, excess, terminals[terminal].latest(labelled_until), fraud]
            (test if is_tested else training).append(row)
    return training, test


@unittest.skipUnless(DATA, "BV_HANDBOOK_DATA does not name the Fraud Detection Handbook's simulated data")
class handbook_test(ModelTest):
    def measure(self, start):
        """The metrics with the book's features, and with all."""
        training, test = (self.write_table(name, [*BOOK_FEATURES, *MORE_FEATURES, "fraud"], rows)
                          for name, rows in zip(("training.csv", "test.csv"), split_examples(start)))
        print(self.model("train", "handbook", "--csv", training, "--features", ",".join(BOOK_FEATURES)), end="")
        print(self.model("train", "handbook", "--csv", training), end="")
        print(self.model("evaluate", "handbook", 1, 2, "--csv", test))
        return self.objects("evaluate", "handbook", 1, 2, "--csv", test)

    def test_an_earlier_period_favours_the_added_features(self):
        """Choose features on this period, which ends before the book's training week."""
        book, extended = self.measure(TRAINING_START - timedelta(days=3 * WEEK_DAYS))
        self.assertGreater(extended["averagePrecision"], book["averagePrecision"])

    def test_the_logistic_baseline_is_reproduced_and_reached(self):
        book, extended = self.measure(TRAINING_START)
        self.assertAlmostEqual(book["auc"], BASELINE_AUC, delta=0.002)
        self.assertAlmostEqual(book["averagePrecision"], BASELINE_AVERAGE_PRECISION, delta=0.002)
        self.assertGreaterEqual(extended["auc"], BASELINE_AUC)
        self.assertGreaterEqual(extended["averagePrecision"], BASELINE_AVERAGE_PRECISION)


if __name__ == "__main__":
    unittest.main(verbosity=2)
