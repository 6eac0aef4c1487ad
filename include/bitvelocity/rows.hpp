// The rows of a read model: `rows` for its event handlers, `table` for its queries. A row is any struct of a contract.
// Keys sort as bytes, and each tenant has its own rows.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "base/schema/contract.hpp"
#include "base/schema/ordinal.hpp"
#include "runtime/log/projection.hpp"
#include "runtime/query.hpp"

namespace bv {

/// Joins the parts with "/", which no entity ID contains. An empty last part gives a prefix: `{"m", room, ""}`.
std::string join_key(std::initializer_list<std::string_view> parts);

/// 16 characters that sort as the number does, for use in a key.
std::string sortable(std::uint64_t number);
/// The same for a time, the earliest first.
std::string sortable(timestamp time);

/// An opaque cursor for a position, which is any non-empty bytes. With a key that lacks its range's prefix, it is the
/// cursor from which `table::page` continues, in either direction. Clients can forge cursors: validate the position.
std::string encode_cursor(std::string_view position);
/// The position. Error: `cursor_invalid`.
result<std::string> decode_cursor(std::string_view cursor);
/// The error `cursor_invalid`, for a position that fails the query's own validation.
tl::unexpected<error> invalid_cursor();

/// The keys that start with `prefix`.
struct key_range {
  std::string prefix;
  bool descending = false;
  /// A key without the prefix, which need not exist. Only the keys beyond it, in the range's direction, are read.
  std::string after = {};
};

/// A `$Bv.signal` command that has not expired.
template <class Command>
struct received_signal {
  std::string principal;  ///< the sender
  timestamp until;
  Command command;
};

/// Read and write access to the rows, for event handlers.
class rows {
 public:
  rows(runtime::projection_rows& all, std::string_view tenant) : all_(all), tenant_(tenant) {}

  /// Returns the row, or `std::nullopt` if the key is absent.
  template <class Row>
  [[nodiscard]] result<std::optional<Row>> find(std::string_view key) const {
    return decoded<Row>(all_.get(key_in(tenant_, key)));
  }
  /// Returns the row, or a default-constructed row if the key is absent.
  template <class Row>
  [[nodiscard]] result<Row> get(std::string_view key) const {
    BV_ASSIGN(auto row, find<Row>(key));
    return std::move(row).value_or(Row{});
  }
  /// Inserts or replaces the row.
  template <class Row>
  void put(std::string_view key, const Row& row) {
    all_.put(key_in(tenant_, key), encode(row));
  }
  /// Calls `change(Row&)` on the result of `get`, and stores the row.
  template <class Row, class Change>
  [[nodiscard]] result<void> update(std::string_view key, Change change) {
    BV_ASSIGN(auto row, get<Row>(key));
    change(row);
    put(key, row);
    return {};
  }
  /// Removes the row if it exists.
  void remove(std::string_view key) { all_.remove(key_in(tenant_, key)); }

 private:
  friend class table;
  friend struct window_series;
  static bytes key_in(std::string_view tenant, std::string_view key) { return bytes(tenant).append("/").append(key); }
  template <class Row>
  static result<std::optional<Row>> decoded(const result<std::optional<bytes>>& stored) {
    if (!stored) return failure(stored.error());
    std::optional<Row> row;
    if (*stored) BV_TRY(decode(**stored, row.emplace()));
    return row;
  }

  runtime::projection_rows& all_;
  std::string_view tenant_;
};

/// Read-only access to the rows, for queries. It is not a snapshot: events can be applied between two reads.
class table {
 public:
  table(const runtime::projection_view& all, std::string_view tenant, std::string_view principal)
      : all_(all), tenant_(tenant), principal_(principal) {}
  table(const runtime::projection_view& all, std::string_view tenant, const runtime::asking& request)
      : all_(all), tenant_(tenant), principal_(request.principal), request_(&request) {}

  /// The caller's ID.
  [[nodiscard]] std::string_view principal() const;
  /// Whether the caller has a scope, such as "room:read:any".
  [[nodiscard]] bool has_scope(std::string_view scope) const;
  /// The time of the request.
  [[nodiscard]] timestamp now() const;
  /// Decrypts a `$Bv.personal` text, to search it or to serve it as a file. Empty if its user was erased. The
  /// response's own `$Bv.personal` fields are decrypted for you.
  [[nodiscard]] std::string plain(std::string_view text) const;

  /// Returns the row, or `std::nullopt` if the key is absent.
  template <class Row>
  [[nodiscard]] result<std::optional<Row>> find(std::string_view key) const {
    return rows::decoded<Row>(all_.get(rows::key_in(tenant_, key)));
  }

  /// A row of another `bv::view`, which may be ahead of this one or behind it.
  template <class Row>
  [[nodiscard]] std::optional<Row> lookup(std::string_view view_name, std::string_view key) const {
    return request_ ? request_->find<Row>(view_name, rows::key_in(tenant_, key)) : std::nullopt;
  }

  /// The current signals of one kind that were sent to an entity: one for each sender, ordered by sender.
  template <class Contract, class Command>
  [[nodiscard]] std::vector<received_signal<Command>> signals(std::string_view id) const {
    using command_type = typename Contract::command_type;
    std::vector<received_signal<Command>> found;
    for (auto& active : active_signals(Contract::reflection(), schema::ordinal_of<command_type, Command>(), id))
      if (command_type cmd; Contract::decode(active.command, cmd) && std::holds_alternative<Command>(cmd))
        found.push_back({std::move(active.principal), active.until, std::get<Command>(std::move(cmd))});
    return found;
  }

  /// Appends to `into` at most `limit` rows whose keys start with `prefix`, in key order. Returns the cursor of the
  /// next page, or `std::nullopt` after the last page. Error: `cursor_invalid`.
  template <class Row>
  [[nodiscard]] result<std::optional<std::string>> page(std::string_view prefix,
                                                        const std::optional<std::string>& cursor, std::size_t limit,
                                                        std::vector<Row>& into) const {
    return page<Row>(key_range{std::string(prefix)}, cursor, limit, [&](std::string_view, Row row) {
      into.push_back(std::move(row));
      return true;
    });
  }

  /// A page with a direction and a filter. `take(key, row)` gets the key without the prefix, and returns whether the
  /// row counts towards `limit`, as `bool` or `result<bool>`. After 2,000 rows the page ends early, with a cursor.
  template <class Row, class Take>
  [[nodiscard]] result<std::optional<std::string>> page(const key_range& range,
                                                        const std::optional<std::string>& cursor, std::size_t limit,
                                                        Take take) const {
    return read_page(range, cursor, limit, decoding<Row>(take));
  }

  /// Calls `visit(key, row)` for at most `count_max` rows, until it returns false. `visit` may read the table.
  template <class Row, class Visit>
  [[nodiscard]] result<void> scan(const key_range& range, std::size_t count_max, Visit visit) const {
    return read_range(range, count_max, decoding<Row>(visit));
  }

 private:
  friend struct window_series;
  using visitor = std::function<result<bool>(std::string_view key, bytes_view stored)>;
  template <class Row, class Visit>
  static visitor decoding(Visit& visit) {
    return [&visit](std::string_view key, bytes_view stored) -> result<bool> {
      Row row;
      BV_TRY(decode(stored, row));
      return visit(key, std::move(row));
    };
  }
  result<std::optional<std::string>> read_page(const key_range& range, const std::optional<std::string>& cursor,
                                               std::size_t limit, const visitor& take) const;
  result<void> read_range(const key_range& range, std::size_t count_max, const visitor& visit) const;
  std::vector<runtime::active_signal> active_signals(const schema::aggregate_contract& contract, std::size_t ordinal,
                                                     std::string_view id) const;

  const runtime::projection_view& all_;
  std::string_view tenant_, principal_;
  const runtime::asking* request_ = nullptr;
};

}  // namespace bv
