"""The parts of tools/evaluate_explorer: the bugs, the trials, their stored results and the tables."""
