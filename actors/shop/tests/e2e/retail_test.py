"""The recommendations against "most popular" on the UCI Online Retail data (Daqing Chen, CC BY 4.0).

BV_RETAIL_DATA is the folder `data/retail-data/by-day` of github.com/databricks/Spark-The-Definitive-Guide."""
import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

DATA = os.environ.get("BV_RETAIL_DATA")
BUILD, PROGRAM = Path(os.environ["BV_BUILD"]), "tools/bench/retail/retail"
HEADER = "InvoiceNo,StockCode,Description,Quantity,InvoiceDate,UnitPrice,CustomerID,Country\n"


def evaluate(folder: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([str(BUILD / PROGRAM), folder], capture_output=True, text=True, timeout=800)


def rows_of(output: str) -> dict[str, list[float]]:
    """Orders, the hit rates of the recommender and of "most popular", their ratio, and that of recently popular products."""
    return {name: [float(cell) for cell in cells] for name, *cells in (re.split(r"\s{2,}", line) for line in output.splitlines()[2:])}


class retail_test(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        # As a dependency of this test, the program would be part of every build.
        subprocess.run(["ninja", "-C", str(BUILD), PROGRAM], check=True)

    def test_only_sales_count_and_the_test_orders_are_not_learned(self) -> None:
        def line(number: object, sku: str, day: int, customer: str, quantity: int = 1, price: float = 2.5) -> str:
            return f'{number},{sku},"FRAME 7"" WIDE, RED",{quantity},2011-01-{day:02} 08:26:00,{price},{customer},EIRE\r\n'

        pairs = [("10A", "20")] * 8 + [("10a", "20"), ("30", "40")]
        sales = [line(100 - day, sku, day, f"{day}.0") for day, pair in enumerate(pairs, 1) for sku in (*pair, pair[0], "POST")]
        others = [line("C1", "20", 1, "1.0", quantity=-1), line(2, "20", 1, ""), line(3, "20", 1, "1.0", price=0.0)]
        with tempfile.TemporaryDirectory() as folder:
            file = Path(folder) / "sales.csv"
            file.write_text(HEADER + "".join(others + sales))
            output = evaluate(folder).stdout
            self.assertIn("8 training orders, 2 test orders from 2011-01-09", output)
            self.assertEqual(rows_of(output)["cart"][:3], [2, 0.5, 0.5])
            file.write_text(HEADER + "1,20,FRAME,1,12/1/2010 8:26,2.5,1,EIRE\n")
            rejected = evaluate(folder)
            self.assertEqual(rejected.returncode, 2)
            self.assertIn("sales.csv:2", rejected.stderr)

    @unittest.skipUnless(DATA, "BV_RETAIL_DATA does not name the folder of the UCI Online Retail files")
    def test_the_hit_rate_is_at_least_twice_that_of_most_popular(self) -> None:
        done = evaluate(str(DATA))
        self.assertEqual(done.returncode, 0, done.stderr)
        print(done.stdout)
        for task in ("cart", "product page", "for you"):
            _, recommended, popular, *_ = rows_of(done.stdout)[task]
            self.assertGreaterEqual(recommended, 2 * popular, task)


if __name__ == "__main__":
    unittest.main(verbosity=2)
