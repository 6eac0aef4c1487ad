"""Models that libxgboost has trained and saved get the same scores after `bv model import`.

BV_XGBOOST_LIBRARY names another libxgboost.so than Debian's."""
import ctypes
import ctypes.util
import json
import math
import os
import random
import unittest
from ctypes import byref, c_char_p, c_float, c_uint64, c_void_p

from model_node import ModelTest

LIBRARY = os.environ.get("BV_XGBOOST_LIBRARY") or ctypes.util.find_library("xgboost")
FEATURES = [f"x{index}" for index in range(20)]
DIFFERENCE_MAX = 1e-6


def make_rows(chance, count, missing=math.nan):
    """Integers, values that no 32-bit float holds exactly, and missing values. The label depends on interactions."""
    rows, labels = [], []
    for _ in range(count):
        row = [chance.randrange(8) if index < 4 else round(chance.lognormvariate(0, 2), 1) if index < 8 else chance.gauss(0, 1)
               for index in range(len(FEATURES))]
        log_odds = row[8] * row[9] + (row[0] in (2, 5)) * 2 + math.log1p(row[4]) - 3
        labels.append(int(chance.random() < 1 / (1 + math.exp(-log_odds))))
        rows.append([missing if chance.random() < 0.1 else value for value in row])
    return rows, labels


def floats(values):
    return (c_float * len(values))(*values)


@unittest.skipUnless(LIBRARY, "libxgboost is not installed")
class xgboost_test(ModelTest):
    def setUp(self):
        super().setUp()
        self.library = ctypes.CDLL(LIBRARY)
        self.library.XGBGetLastError.restype = c_char_p
        self.chance = random.Random(46)

    def call(self, function, *arguments):
        self.assertEqual(getattr(self.library, function)(*arguments), 0, self.library.XGBGetLastError())

    def matrix(self, rows, missing=math.nan):
        handle = c_void_p()
        self.call("XGDMatrixCreateFromMat", floats([value for row in rows for value in row]), c_uint64(len(rows)), c_uint64(len(FEATURES)),
                  c_float(missing), byref(handle))
        self.addCleanup(self.library.XGDMatrixFree, handle)
        return handle

    def train(self, rounds, parameters, categorical=False, file="model.json", missing=math.nan):
        rows, labels = make_rows(self.chance, 5000, missing)
        matrix, booster = self.matrix(rows, missing), c_void_p()
        self.call("XGDMatrixSetFloatInfo", matrix, b"label", floats(labels), c_uint64(len(labels)))
        if categorical:
            types = (c_char_p * len(FEATURES))(b"c", *[b"q"] * (len(FEATURES) - 1))
            self.call("XGDMatrixSetStrFeatureInfo", matrix, b"feature_type", types, c_uint64(len(FEATURES)))
        self.call("XGBoosterCreate", byref(matrix), c_uint64(1), byref(booster))
        self.addCleanup(self.library.XGBoosterFree, booster)
        for name, value in {"objective": "binary:logistic", "tree_method": "hist", "nthread": 1, **parameters}.items():
            self.call("XGBoosterSetParam", booster, name.encode(), str(value).encode())
        for number in range(rounds):
            self.call("XGBoosterUpdateOneIter", booster, number, matrix)
        self.call("XGBoosterSaveModel", booster, bytes(self.folder / file))
        return booster, self.folder / file

    def predict(self, booster, rows, missing=math.nan):
        count, scores = c_uint64(), ctypes.POINTER(c_float)()
        self.call("XGBoosterPredict", booster, self.matrix(rows, missing), 0, 0, 0, byref(count), byref(scores))
        return scores[:count.value]

    def rows_at_thresholds(self, file):
        """Random rows, in half of which one value is a tree's first threshold, or differs from it only as a 64-bit float."""
        rows, labels = make_rows(self.chance, 4000)
        trees = json.loads(file.read_text())["learner"]["gradient_booster"]["model"]["trees"]
        for row in rows[::2]:
            tree = self.chance.choice(trees)
            if math.isfinite(tree["split_conditions"][0]):
                row[tree["split_indices"][0]] = tree["split_conditions"][0] * self.chance.choice([1, 1 - 1e-10, 1 + 1e-10, 1 - 2e-7])
        return rows, labels

    def test_scores_agree(self):
        cases = {"200 trees": (200, {"max_depth": 6}),
                 "pruned": (50, {"tree_method": "exact", "gamma": 4, "base_score": 0.03}),
                 "unbalanced": (50, {"grow_policy": "lossguide", "max_depth": 0, "max_leaves": 60, "scale_pos_weight": 9}),
                 "forest": (10, {"num_parallel_tree": 5, "subsample": 0.6, "objective": "reg:logistic", "tree_method": "approx"}),
                 "only leaves": (3, {"gamma": 1e9})}
        for name, (rounds, parameters) in cases.items():
            with self.subTest(name):
                booster, file = self.train(rounds, parameters)
                version = self.objects("import", "trees", file, "--features", ",".join(FEATURES))[0]["version"]
                rows, labels = self.rows_at_thresholds(file)
                table = self.write_table("rows.csv", [*FEATURES, "fraud"], [[*row, label] for row, label in zip(rows, labels)])
                pairs = zip(self.scores("trees", version, table), self.predict(booster, rows), strict=True)
                difference = max(abs(ours - theirs) for ours, theirs in pairs)
                print(f"{name}: the largest difference in {len(rows)} scores is {difference:.1e}")
                self.assertLessEqual(difference, DIFFERENCE_MAX)

    def assert_import_agrees(self, file, options, booster, missing=math.nan):
        version = self.objects("import", "trees", file, "--features", ",".join(FEATURES), *options)[0]["version"]
        rows, labels = make_rows(self.chance, 1500, missing)
        table = self.write_table("rows.csv", [*FEATURES, "fraud"], [[*row, label] for row, label in zip(rows, labels)])
        pairs = zip(self.scores("trees", version, table), self.predict(booster, rows, missing), strict=True)
        self.assertLessEqual(max(abs(ours - theirs) for ours, theirs in pairs), DIFFERENCE_MAX)

    def test_early_stopping_ends_at_the_best_iteration(self):
        for parallel_trees in (1, 3):
            with self.subTest(parallel_trees=parallel_trees):
                booster, file = self.train(12, {"num_parallel_tree": parallel_trees, "subsample": 0.6})
                self.call("XGBoosterSetAttr", booster, b"best_iteration", b"4")
                self.call("XGBoosterSaveModel", booster, bytes(file))
                until_best = c_void_p()
                self.call("XGBoosterSlice", booster, 0, 5, 1, byref(until_best))
                self.addCleanup(self.library.XGBoosterFree, until_best)
                self.assert_import_agrees(file, [], until_best)
                self.assert_import_agrees(file, ["--all-trees"], booster)

    def test_another_missing_value_gives_the_same_scores(self):
        for missing in (0, -999.9):
            with self.subTest(missing=missing):
                booster, file = self.train(20, {}, missing=missing)
                self.assert_import_agrees(file, ["--missing", missing], booster, missing)

    def test_what_is_not_supported_is_named(self):
        cases = [("dart", {"parameters": {"booster": "dart", "rate_drop": 0.5}}),
                 ("gblinear", {"parameters": {"booster": "gblinear"}}),
                 ("multi:softprob", {"parameters": {"objective": "multi:softprob", "num_class": 2}}),
                 ("categorical split", {"parameters": {}, "categorical": True}),
                 ("ends in .json", {"parameters": {}, "file": "model.ubj"})]
        for words, options in cases:
            with self.subTest(words):
                _, file = self.train(5, **options)
                self.assertIn(words, self.model("import", "trees", file, "--features", ",".join(FEATURES), code=2))


if __name__ == "__main__":
    unittest.main(verbosity=2)
