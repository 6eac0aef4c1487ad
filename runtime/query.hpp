#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/bytes.hpp"
#include "base/result.hpp"
#include "runtime/facts.hpp"
#include "runtime/gateway.hpp"

namespace bv::schema {
class query_contract;
}

namespace bv::runtime {

class projection_view;

/// A command with `$Bv.signal` that has not expired.
struct active_signal {
  std::string principal;  ///< its sender
  timestamp until;
  bytes command;  ///< a message of the contract's Command union
};

/// Who asks a query, and what it may know besides its own table.
struct asking : caller {
  timestamp now = {};            ///< what holds from a time on is judged when it is read
  const facts* known = nullptr;  ///< the node's other read models; null: there are none
  /// Opens what is `$Bv.personal`; null: nothing is sealed.
  std::function<std::string(std::string_view)> open = {};
  bool accepts_stale = false;  ///< a stopped read model responds with the rows that it has
  /// Whether the caller has a scope; null: it has none beyond the query's own.
  std::function<bool(std::string_view)> grants = {};
  /// The signals of that name that were sent to an entity, one per sender and ordered by sender; null: there are none.
  std::function<std::vector<active_signal>(const entity_key&, std::string_view name)> signals = {};
  /// Fails unless the caller may read the entity's whole state and all its events; null: it may read none.
  std::function<result<void>(const entity_key&)> may_read = {};
  /// Another read model of the node, to scan it or to see its status; null, or returns null, if there is none.
  std::function<const projection_view*(std::string_view name)> find_view = {};
  /// For may_read_source(); null: the node itself asks, and may read every source.
  std::function<bool(std::string_view)> reads_source = {};

  /// For a query whose result depends on the caller's permissions: "catalogue:read", "wallet:read:any".
  [[nodiscard]] bool has_scope(std::string_view scope) const { return grants && grants(scope); }

  /// For a query that shows the contents of arbitrary entities.
  [[nodiscard]] result<void> check_read(const entity_key& entity) const {
    return may_read ? may_read(entity) : failure(error_kind::forbidden, "forbidden", "entities cannot be read here");
  }

  /// The rule of `$Bv.derivedFrom`, for a query that renders such data itself. `source` is TYPE/ID.
  [[nodiscard]] bool may_read_source(std::string_view source) const {
    return source.empty() || !reads_source || reads_source(source);
  }

  /// A personal text in plain: for a document, or to search in. Those that an answer has as fields the door opens.
  [[nodiscard]] std::string plain(std::string_view text) const { return open ? open(text) : std::string(text); }

  /// As context::find().
  template <class Row>
  std::optional<Row> find(std::string_view projection, std::string_view key) const {
    return known ? find_row<Row>(*known, projection, key) : std::nullopt;
  }
};

/// A question that a projection answers (a list, a search). The contract describes parameters, answer and
/// route, so that every protocol can offer it. Threads: any; may touch the disk.
class query_handler {
 public:
  virtual ~query_handler() = default;
  virtual const schema::query_contract& contract() const = 0;
  /// `parameters` and the answer are Cap'n Proto messages of the contract's two structs.
  virtual result<bytes> answer(bytes_view parameters, const asking& from, std::string_view tenant) const = 0;
  /// Unless a stale result will do, consistent_query waits for the node's read models and then for this.
  /// As projection_view::when_caught_up().
  virtual void when_caught_up(const std::function<void(result<void>)>& done) const { done({}); }
};

}  // namespace bv::runtime
