"""The code of tools/tour. steps.py lists the steps, and run.py runs them."""
