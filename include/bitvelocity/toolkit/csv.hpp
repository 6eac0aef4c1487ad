// CSV files as spreadsheets read and write them.
//
// - `read_csv`, `read_csv_part`, `csv_line`, `as_no_formula`
// - `without_mark`, `is_utf16`
// - `read_text_file`
#pragma once

#include "base/text/byte_order_mark.hpp"
#include "base/text/csv.hpp"
#include "base/text/text_file.hpp"
