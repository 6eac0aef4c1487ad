// Read models: rows derived from events, and queries over those rows. Each event is applied exactly once, including
// events older than the read model. Each tenant has its own rows.
//
//     bv::view("holders", bv::revision{1}).on<card::contract>(note).query<list>()
//
// A row is any struct of a contract.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/common/query_of.hpp"
#include "sagas/engine/domain.hpp"

namespace bv {

/// Increase it when the event handlers change. The rows are rebuilt while the old rows continue to serve queries.
struct revision {
  std::uint32_t number;
};

/// An event with the ID and version of its entity.
template <class Event>
struct happened {
  std::string_view id;
  std::uint64_t version;
  timestamp at;
  Event event;
};

/// Read and write access to the rows, for event handlers.
class rows {
 public:
  rows(runtime::projection_rows& all, std::string_view tenant) : all_(all), tenant_(tenant) {}

  /// Returns the row, or a default-constructed row if the key is absent.
  template <class Row>
  [[nodiscard]] result<Row> get(std::string_view key) const {
    Row row;
    BV_ASSIGN(const auto stored, all_.get(key_in(tenant_, key)));
    if (stored) BV_TRY(decode(*stored, row));
    return row;
  }
  /// Inserts or replaces the row.
  template <class Row>
  void put(std::string_view key, const Row& row) {
    all_.put(key_in(tenant_, key), encode(row));
  }
  /// Removes the row if it exists.
  void remove(std::string_view key) { all_.remove(key_in(tenant_, key)); }

 private:
  friend class table;
  static bytes key_in(std::string_view tenant, std::string_view key) { return bytes(tenant).append("/").append(key); }

  runtime::projection_rows& all_;
  std::string_view tenant_;
};

/// Read-only access to the rows, for queries.
class table {
 public:
  table(const runtime::projection_view& all, std::string_view tenant, std::string_view principal)
      : all_(all), tenant_(tenant), principal_(principal) {}

  /// The caller's ID.
  [[nodiscard]] std::string_view principal() const;

  /// Returns the row, or `std::nullopt` if the key is absent.
  template <class Row>
  [[nodiscard]] result<std::optional<Row>> find(std::string_view key) const {
    BV_ASSIGN(const auto stored, all_.get(rows::key_in(tenant_, key)));
    std::optional<Row> row;
    if (stored) BV_TRY(decode(*stored, row.emplace()));
    return row;
  }

  /// Appends to `into` at most `limit` rows whose keys start with `prefix`, in key order. Returns the cursor of the
  /// next page, or `std::nullopt` after the last page. Error: `cursor_invalid`.
  template <class Row>
  [[nodiscard]] result<std::optional<std::string>> page(std::string_view prefix,
                                                        const std::optional<std::string>& cursor, std::size_t limit,
                                                        std::vector<Row>& into) const {
    return walk(prefix, cursor, limit, [&](bytes_view stored) { return decode(stored, into.emplace_back()); });
  }

 private:
  result<std::optional<std::string>> walk(std::string_view prefix, const std::optional<std::string>& cursor,
                                          std::size_t limit, const std::function<result<void>(bytes_view)>& take) const;

  const runtime::projection_view& all_;
  std::string_view tenant_, principal_;
};

/// Builds a read model. Converts to the `domain_view` that a domain accepts.
class view {
 public:
  /// `name` may contain a-z, 0-9 and _.
  view(std::string name, revision now) : name_(std::move(name)), revision_(now) {}

  /// Applies each event of an aggregate type with a pure function. An error or an exception stops this read model.
  template <class Contract>
  view& on(result<void> (*note)(rows&, const happened<typename Contract::event_type>&)) {
    return add(Contract::reflection(), [note](const runtime::logged_event& logged, rows& into) -> result<void> {
      happened<typename Contract::event_type> one{logged.entity.id(), logged.version, logged.at, {}};
      BV_TRY(Contract::decode(logged.payload, one.event));
      return note(into, one);
    });
  }

  /// Registers a query. `Ask` is `result<Answer> (const Query&, const bv::table&)`, where Query has $Bv.answers. Answer
  /// must have a `lag` field, which is set to the number of events that the read model has yet to apply.
  template <auto Ask>
  view& query() {
    queries_.push_back(make_of<Ask>(Ask));
    return *this;
  }

  /// Declares that the rows depend only on the order of each entity's own events, not on the causal order of all events.
  /// The read model then stays current while a shard has no leader. The simulator checks the declaration.
  view& per_entity_order() {
    order_ = runtime::event_order::per_entity;
    return *this;
  }

  operator domain_view() const;  // NOLINT: a chain of words ends as the thing that it describes

 private:
  class projection;
  using noting = std::function<result<void>(const runtime::logged_event&, rows&)>;
  view& add(const schema::aggregate_contract& of, noting note);

  template <auto Ask, class Query, class Answer>
  static make_query make_of(result<Answer> (*)(const Query&, const table&)) {
    return [](common::view_handle served) -> std::unique_ptr<runtime::query_handler> {
      return std::make_unique<common::query_of<Query, Answer>>(
          std::move(served), [](const Query& asked, const runtime::caller& from, std::string_view tenant,
                                const runtime::projection_view& all) {
            return Ask(asked, {all, tenant, from.principal});
          });
    };
  }

  std::string name_;
  revision revision_;
  runtime::event_order order_ = runtime::event_order::causal;
  std::vector<std::pair<std::string, noting>> by_type_;
  std::vector<make_query> queries_;
};

}  // namespace bv
