#pragma once

#include <array>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string_view>

#include "runtime/log/projection.hpp"

/// The rows of a read model. `Table`: as it writes them, or as a query reads them.
namespace bv::common {

/// "<table>/<part>/<part>"; with an empty part at its end, what all keys below it begin with.
inline bytes row_key(char table, std::initializer_list<std::string_view> parts) {
  std::size_t size = 1;
  for (const auto part : parts) size += 1 + part.size();
  bytes key(1, table);
  key.reserve(size);
  for (const auto part : parts) key.append(1, '/').append(part);
  return key;
}

/// As row_key(), but allocates only for a long key. For the keys that frequent events need.
class key_buffer {
 public:
  key_buffer(char table, std::initializer_list<std::string_view> parts) {
    append({&table, 1});
    for (const auto part : parts) append("/").append(part);
  }

  key_buffer& append(std::string_view text) {
    if (long_.empty() && text.size() <= short_.size() - short_size_) {
      short_size_ += text.copy(short_.data() + short_size_, text.size());
    } else {
      if (long_.empty()) long_.assign(short_.data(), short_size_);
      long_.append(text);
    }
    return *this;
  }

  [[nodiscard]] bytes_view view() const {
    return long_.empty() ? bytes_view(short_.data(), short_size_) : bytes_view(long_);
  }

 private:
  std::array<char, 128> short_{};
  std::size_t short_size_ = 0;
  bytes long_;
};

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

/// A row for projection_rows::put_decoded(). Decoding its encoding must give the same `value`.
template <class Row>
struct typed_row final : runtime::decoded_row {
  Row value{};
  bool existed = false;  ///< before the current event

  [[nodiscard]] bytes to_bytes() const override { return encode(value); }
  [[nodiscard]] std::size_t size_bytes() const override { return sizeof(*this); }
};

/// The row, or an empty row, for the caller to change and to pass to put_decoded(). It is a copy unless the current
/// page has stored it, so a caller that changes it and does not pass it on must fail the event.
template <class Row>
result<std::shared_ptr<typed_row<Row>>> edit_row(const runtime::projection_rows& rows, bytes_view key) {
  const auto kept = rows.find_decoded(key);
  auto* const typed = dynamic_cast<typed_row<Row>*>(kept.row.get());
  if (typed && kept.is_uncommitted) {
    typed->existed = true;
    return std::shared_ptr<typed_row<Row>>(kept.row, typed);
  }
  auto copy = std::make_shared<typed_row<Row>>();
  if (typed) {
    copy->value = typed->value;
    copy->existed = true;
    return copy;
  }
  BV_ASSIGN(const auto stored, rows.get(key));
  if (stored) BV_TRY(decode(*stored, copy->value));
  copy->existed = stored.has_value();
  return copy;
}

/// As edit_row(), for a row that only the event's entity writes. The entity's first event needs no read.
template <class Row>
result<std::shared_ptr<typed_row<Row>>> edit_entity_row(const runtime::projection_rows& rows, bytes_view key,
                                                        const runtime::logged_event& event) {
  if (event.version == 1) return std::make_shared<typed_row<Row>>();
  return edit_row<Row>(rows, key);
}

template <class Row, class Change>
result<void> change_row(runtime::projection_rows& rows, bytes_view key, Change change) {
  BV_ASSIGN(const auto row, edit_row<Row>(rows, key));
  change(row->value);
  rows.put_decoded(key, row);
  return {};
}

}  // namespace bv::common
