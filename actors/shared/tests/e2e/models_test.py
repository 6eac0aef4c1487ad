"""`bv model` on a real node: training, import, evaluation and rollout, with invalid files and a kill."""
# covers: actors/shared/models/domain.cpp actors/shared/models/sim/*.cpp
# covers: actors/wallet/cli/model_command.cpp actors/wallet/cli/model/*.cpp
import json
import math
import random
import unittest

from model_node import ModelTest


def xgboost_json(features, tree_count=1, node_count=3, objective="binary:logistic"):
    """Each tree gives 0.002 if the first feature is at least 50, and otherwise -0.002."""
    splits = node_count // 2
    left = [2 * node + 1 if node < splits else -1 for node in range(node_count)]
    rightmost = 0
    while rightmost < splits:
        rightmost = 2 * rightmost + 2
    conditions = [50.0 if node < splits else 0.002 if node == rightmost else -0.002 for node in range(node_count)]
    tree = {"left_children": left, "right_children": [child + 1 if child > 0 else -1 for child in left], "split_conditions": conditions,
            "split_indices": [0] * node_count, "default_left": [1] * node_count, "sum_hessian": [1.0] * node_count}
    return json.dumps({"learner": {
        "feature_names": features, "objective": {"name": objective},
        "learner_model_param": {"base_score": "[5E-1]", "num_feature": str(len(features))},
        "gradient_booster": {"name": "gbtree", "model": {"gbtree_model_param": {"num_trees": str(tree_count)}, "trees": [tree] * tree_count}}}})


class models_test(ModelTest):
    def setUp(self):
        super().setUp()
        chance = random.Random(46)
        amounts = [chance.randrange(100) for _ in range(600)]
        self.rows = [(f"2026-01-{1 + index // 30:02}", amount, chance.random(), int(amount + chance.gauss(0, 10) > 70))
                     for index, amount in enumerate(amounts)]
        self.table = self.write_table("examples.csv", ["at", "amount", "noise", "fraud"], self.rows)

    def model_file(self, text):
        (self.folder / "model.json").write_text(text)
        return self.folder / "model.json"

    def roles(self, *arguments):
        return [row["role"] for row in self.objects(*arguments)]

    def test_versions_are_trained_compared_promoted_and_rolled_back(self):
        train = ("train", "churn", "--csv", self.table, "--before", "2026-01-11")
        self.assertIn("churn version 1: a logistic regression from 300 examples", self.model(*train))
        self.assertEqual(self.objects(*train)[0]["version"], 1, "the same examples give the same version")
        self.assertEqual(self.objects(*train, "--features", "noise", "--note", "useless")[0]["version"], 2)
        self.assertEqual(self.roles("promote", "churn", 1), ["current", ""])
        self.assertEqual(self.roles("shadow", "churn", 2), ["current", "shadow"])
        current, shadow = self.objects("evaluate", "churn", "--csv", self.table, "--since", "2026-01-11")
        self.assertEqual((current["examples"], current["positives"]), (300, sum(row[3] for row in self.rows[300:])))
        self.assertGreater(current["auc"], 0.9)
        self.assertLess(shadow["auc"], 0.65)

        self.assertEqual(self.roles("promote", "churn", 2), ["previous", "current"])
        self.node.kill()
        self.node.start()
        for _ in range(2):
            self.assertEqual(self.roles("rollback", "churn", "--idempotency-key", "incident-7"), ["current", ""])
        self.assertIn("no_previous_model", self.model("rollback", "churn", code=1))
        self.assertIn("model_version_unknown", self.model("promote", "churn", 3, code=1))
        self.assertIn("useless", self.model("show", "churn"))
        self.assertIn("there is no model", self.model("show", "other", code=1))
        stored = self.node.request("GET", "/api/bv/models/churn/versions/1", user="dev").json
        self.assertEqual(stored["definition"]["features"], ["amount", "noise"])

    def test_an_invalid_file_is_rejected_and_the_current_version_stays(self):
        valid = xgboost_json(["amount"])
        self.model("import", "churn", self.model_file(valid))
        self.model("promote", "churn", 1)
        for text, words in [(valid[:-20], "model_invalid"), (xgboost_json(["amount"], objective="rank:ndcg"), "rank:ndcg is not supported"),
                            (xgboost_json(["amount"], 1000, 61), "60,000 nodes")]:
            self.assertIn(words, self.model("import", "churn", self.model_file(text), code=2))
        loop = {"left": [1, 1, 0], "features": [0] * 3, "thresholds": [0] * 3, "missingLeft": [False] * 3, "outputs": [0] * 3}
        posted = self.node.request("POST", "/api/bv/models/churn/versions", {"definition": {"features": ["a"], "trees": [loop]}}, user="dev")
        self.assertEqual(posted.json["code"], "model_invalid")
        faulty = self.write_table("faulty.csv", ["amount", "fraud"], [(1, 0), ("much", 1)])
        self.assertIn("faulty.csv:3", self.model("train", "churn", "--csv", faulty, code=2))
        self.assertEqual(self.roles("show", "churn"), ["current"])
        self.assertIn("overwrite", self.model("evaluate", "churn", "--csv", self.table, "--scores", f"{self.folder}/./examples.csv", code=2))
        self.assertEqual(len(self.scores("churn", 1, self.table)), len(self.rows))
        self.assertRegex((self.folder / "scores.csv").read_text(), "^id,at,fraud,version_1\n,2026-01-01,[01],0")

    def test_a_model_of_the_largest_size_survives_a_kill(self):
        self.model("import", "churn", self.model_file(xgboost_json(["amount"], 1000, 59)))
        self.node.kill()
        self.node.start()
        for row, score in zip(self.rows, self.scores("churn", 1, self.table), strict=True):
            self.assertAlmostEqual(score, 1 / (1 + math.exp(-2 if row[1] >= 50 else 2)), places=4)

    def test_a_fraud_model_may_use_only_the_features_that_are_recorded(self):
        name, at, label, *features = self.model("examples", "checkout").strip().split(",")
        self.assertEqual((name, at, label), ("id", "at", "fraud"))
        self.assertIn("model_feature_unknown", self.model("import", "checkout", self.model_file(xgboost_json(["shoe_size"])), code=2))
        self.model("import", "checkout", self.model_file(xgboost_json(features)))
        self.assertRegex(self.model("train", "checkout", code=2), "0 of 0 examples.*--maturity-days")


if __name__ == "__main__":
    unittest.main(verbosity=2)
