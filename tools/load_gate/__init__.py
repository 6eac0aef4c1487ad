"""The parts of tools/load: the plan of a test, the k6 run, its results and the report."""
