#pragma once

#include <initializer_list>
#include <string_view>

#include "actors/runtime/log/projection.hpp"

namespace bv::commerce {

/// "<table>/<part>/<part>"; with an empty part at its end, what all keys below it begin with.
inline bytes row_key(char table, std::initializer_list<std::string_view> parts) {
  bytes key(1, table);
  for (const auto part : parts) key.append("/").append(part);
  return key;
}

/// An empty one if it is not there. `Table`: as a read model writes it, or as a query reads it.
template <class Row, class Table>
result<Row> row_at(const Table& rows, bytes_view key) {
  Row row;
  BV_ASSIGN(const auto stored, rows.get(key));
  if (stored) BV_TRY(decode(*stored, row));
  return row;
}

template <class Row, class Change>
result<void> change_row(runtime::projection_rows& rows, bytes key, Change change) {
  BV_ASSIGN(auto row, row_at<Row>(rows, key));
  change(row);
  rows.put(std::move(key), encode(row));
  return {};
}

}  // namespace bv::commerce
