#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/schema/sagas/saga_timeline.hpp"
#include "runtime/query.hpp"
#include "sagas/engine/definition.hpp"

namespace bv::sagas {

/// What stored calls are decoded with. The definitions and the contracts must outlive it.
struct call_catalog {
  const definitions& sagas;
  std::vector<const schema::aggregate_contract*> aggregates;
  std::vector<const schema::query_contract*> queries;

  /// Null if there is none.
  [[nodiscard]] const schema::aggregate_contract* aggregate(std::string_view name) const;
  [[nodiscard]] const schema::query_contract* query(std::string_view name) const;
};

/// Error `scope_missing` unless the caller may read the query's results for all users.
result<void> check_query_scope(const schema::query_contract& query, const runtime::asking& caller);

/// Renders the calls of one page as JSON for one caller. Commands, events, states and query results are shown only if
/// the caller could also read them directly. Callback secrets are never shown.
class call_renderer {
 public:
  /// Of all requests and responses on a page. Later ones are omitted.
  static constexpr std::size_t page_size_bytes_max = std::size_t{1} << 20;

  /// All arguments must outlive it. `saga` is the run's definition, and may be null.
  call_renderer(const call_catalog& catalog, const runtime::asking& caller, std::string_view tenant,
                const definition* saga = nullptr);

  /// `outcome` is null if the call has no stored result.
  saga_timeline::bv_saga_call render(const call& request, const run::outcome* outcome);
  /// Nothing if the definition cannot convert its input, or the page is full.
  std::optional<std::string> input(std::string_view definition, std::uint32_t version, bytes_view input);
  /// Text that may be JSON, such as a signal's payload. Nothing if it is empty, or the page is full.
  std::optional<std::string> payload(bytes_view text);

 private:
  result<void> render_bodies(const call& request, const run::outcome* outcome, saga_timeline::bv_saga_call& shown);
  result<void> render_entity(const call& request, const run::outcome* outcome, saga_timeline::bv_saga_call& shown);
  result<void> render_query(const call& request, const run::outcome* outcome, saga_timeline::bv_saga_call& shown);
  result<bytes> opened(const schema::struct_type& type, bytes_view message, bool decrypts = true) const;
  result<std::string> message_json(const schema::struct_type& type, bytes_view message) const;
  result<std::string> input_json(const definition& saga, bytes_view input) const;
  [[nodiscard]] std::string untyped_json(bytes_view body) const;
  /// Redacts the text and counts its size. False if the page is full: the text is then removed.
  bool admit(std::optional<std::string>& json);

  const call_catalog& catalog_;
  const runtime::asking& caller_;
  const std::string_view tenant_;
  const bool hides_untyped_bodies_;  ///< they may hold a copy of the input's secrets
  std::size_t size_bytes_ = 0;
};

}  // namespace bv::sagas
