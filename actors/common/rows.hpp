#pragma once

#include <initializer_list>
#include <optional>
#include <string_view>

#include "actors/runtime/log/projection.hpp"

/// The rows of a read model. `Table`: as it writes them, or as a query reads them.
namespace bv::common {

/// "<table>/<part>/<part>"; with an empty part at its end, what all keys below it begin with.
inline bytes row_key(char table, std::initializer_list<std::string_view> parts) {
  bytes key(1, table);
  for (const auto part : parts) key.append("/").append(part);
  return key;
}

template <class Row, class Table>
result<std::optional<Row>> row_at(const Table& rows, bytes_view key) {
  BV_ASSIGN(const auto stored, rows.get(key));
  std::optional<Row> row;
  if (stored) BV_TRY(decode(*stored, row.emplace()));
  return row;
}

template <class Row, class Table>
result<Row> row_or_empty(const Table& rows, bytes_view key) {
  BV_ASSIGN(auto row, row_at<Row>(rows, key));
  return std::move(row).value_or(Row{});
}

template <class Row, class Change>
result<void> change_row(runtime::projection_rows& rows, bytes key, Change change) {
  BV_ASSIGN(auto row, row_or_empty<Row>(rows, key));
  change(row);
  rows.put(std::move(key), encode(row));
  return {};
}

}  // namespace bv::common
