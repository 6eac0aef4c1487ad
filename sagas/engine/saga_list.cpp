// Sagas, newest first. One row a saga, found through three indices:
//
//   r/<tenant>/<id>                          the row
//   a/<tenant>/<newest first><id>            → id, all
//   s/<tenant>/<status>/<newest first><id>   → id, those at one status; the parked ones are the dead letters
//   t/<tenant>/<term>/<newest first><id>     → id, those with one parent, attribute or reader; the term is a hash
//
// All indices have the same order, so a query with several filters skips ahead in each of them.
//
// Progress within a status is not in it: a saga's own state tells that, and the list stays cheap to keep.

#include "sagas/engine/saga_list.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/hash.hpp"
#include "base/hex.hpp"
#include "base/mutation.hpp"
#include "base/schema/sagas/saga.hpp"
#include "base/schema/sagas/saga_list.hpp"
#include "base/sha256.hpp"
#include "runtime/common/rows.hpp"
#include "runtime/log/interest_in.hpp"

namespace bv::sagas {
namespace {

using saga_list::saga_page;
using saga_list::saga_row;
using view_handle = std::shared_ptr<const runtime::projection_view>;

/// Rows that one request looks at, at most; a page that hits it is short and names where to go on.
constexpr std::size_t rows_per_request_max = 2'000;
/// Index entries that are read at a time if few of them may match.
constexpr std::size_t sparse_batch_size = 256;
constexpr std::size_t time_size_bytes = 8;

bytes key_in(char table, std::string_view tenant) {
  bytes key(1, table);
  return key.append("/").append(tenant).append("/");
}
bytes row_key(std::string_view tenant, std::string_view id) { return key_in('r', tenant).append(id); }
bytes status_prefix(std::string_view tenant, run::status status) {
  return key_in('s', tenant).append(to_string(status)).append("/");
}

enum class term_kind : char { parent = 'p', attribute = 'a', reader = 'r' };

/// Two texts may have the same term, so a query also compares the row.
std::string index_term(term_kind kind, std::string_view text) {
  return static_cast<char>(kind) + to_hex(hash128(text));
}

std::string attribute_text(const run::attribute& attribute) { return attribute.name + "=" + attribute.value; }

/// Sorted. Most runs have none.
std::vector<std::string> index_terms(const saga_row& row) {
  std::vector<std::string> terms;
  if (row.parent) terms.push_back(index_term(term_kind::parent, *row.parent));
  for (const auto& attribute : row.attributes)
    terms.push_back(index_term(term_kind::attribute, attribute_text(attribute)));
  for (const auto& reader : row.readers) terms.push_back(index_term(term_kind::reader, reader));
  std::ranges::sort(terms);
  terms.erase(std::ranges::unique(terms).begin(), terms.end());
  return terms;
}

/// `<table>/<parts>/<newest first><id>`. The complement of the time, most significant byte first, sorts the newest first.
common::key_buffer saga_index_key(char table, std::initializer_list<std::string_view> parts, const saga_row& row) {
  auto number = ~static_cast<std::uint64_t>(row.started_at.ns);
  bytes time(time_size_bytes, '\0');
  for (std::size_t i = time_size_bytes; i-- > 0; number >>= 8) time[i] = static_cast<char>(number & 0xff);
  common::key_buffer key(table, parts);
  key.append("/").append(time).append(row.id);
  return key;
}

// What each event says about a row; false if nothing.

template <class Fact>
bool tell(saga_row&, const Fact&) {
  return false;
}
void move_to(saga_row& row, run::status status, timestamp at) {
  row.status = status;
  row.updated_at = at;
}
void blame(saga_row& row, const run::fault& fault) {
  row.step = fault.step;
  row.code = fault.code;
  row.message = fault.message;
}
void begin_run(saga_row& row, const run::started& fact) {
  row.definition = fact.definition;
  row.version = fact.version;
  if (fact.parent || fact.follower) row.parent = fact.parent ? *fact.parent : fact.follower->saga;
  if (fact.owner_can_read && fact.owner) row.readers.push_back(*fact.owner);
  move_to(row, run::status::running, fact.at);
}
bool tell(saga_row& row, const run::started& fact) {
  row.started_at = fact.at;
  begin_run(row, fact);
  return true;
}
/// The run keeps its attributes and its place in the list.
bool tell(saga_row& row, const run::restarted& fact) {
  ++row.restarts;
  blame(row, {});
  row.readers.clear();
  begin_run(row, fact.start);
  return true;
}
bool tell(saga_row& row, const run::attributes_changed& fact) {
  row.attributes = fact.attributes;
  return true;
}
bool tell(saga_row& row, const run::participant_added& fact) {
  if (std::ranges::count(row.readers, fact.participant.user) > 0) return false;
  row.readers.push_back(fact.participant.user);
  return true;
}
bool tell(saga_row& row, const run::compensation_began& fact) {
  blame(row, fact.fault);
  move_to(row, run::status::compensating, fact.at);
  return true;
}
bool tell(saga_row& row, const run::completed& fact) { return move_to(row, run::status::completed, fact.at), true; }
bool tell(saga_row& row, const run::compensated& fact) {
  move_to(row, fact.cause == run::cause::cancel ? run::status::cancelled : run::status::compensated, fact.at);
  return true;
}
bool tell(saga_row& row, const run::parked& fact) {
  blame(row, fact.fault);
  move_to(row, run::status::parked, fact.at);
  return true;
}
bool tell(saga_row& row, const run::redriven& fact) { return move_to(row, fact.into, fact.at), true; }
bool tell(saga_row& row, const run::discarded& fact) { return move_to(row, run::status::discarded, fact.at), true; }
bool tell(saga_row& row, const run::continued& fact) {
  return std::exchange(row.version, fact.version) != fact.version;
}

void remove_index_keys(const saga_row& row, std::string_view tenant, runtime::projection_rows& rows) {
  rows.remove(bytes(saga_index_key('a', {tenant}, row).view()));
  rows.remove(bytes(saga_index_key('s', {tenant, to_string(row.status)}, row).view()));
  for (const auto& term : index_terms(row)) rows.remove(bytes(saga_index_key('t', {tenant, term}, row).view()));
}

class saga_list_projection final : public runtime::projection {
 public:
  std::string name() const override { return "saga_list"; }
  std::uint32_t revision() const override { return 2; }
  runtime::event_order order() const override { return runtime::event_order::per_entity; }
  std::optional<runtime::per_shard_rows> per_shard() const override {
    const auto owner_of = [](bytes_view key) {
      return key.starts_with('r') ? runtime::owner_in_key(key, 2, "saga") : std::nullopt;
    };
    const auto linked_key = [](bytes_view key, bytes_view id) {
      return key.starts_with('r') ? bytes() : row_key(key.substr(2, key.find('/', 2) - 2), id);
    };
    return runtime::per_shard_rows{.owner_of = owner_of, .linked_key = linked_key, .is_checked = false};
  }
  bool tolerates_retention() const override { return true; }
  /// Most events of a saga are steps. Every read model of the node would have to pass over them.
  std::vector<runtime::event_interest> interests() const override {
    return {runtime::interest_in<run::contract, run::started, run::compensation_began, run::completed, run::compensated,
                                 run::parked, run::redriven, run::discarded, run::continued, run::restarted,
                                 run::attributes_changed, run::participant_added>()};
  }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const override {
    run::event happened;
    BV_TRY(run::contract::decode(logged.payload, happened));
    const auto tenant = logged.entity.tenant();
    const common::key_buffer key('r', {tenant, logged.entity.id()});
    BV_ASSIGN(const auto edited, common::edit_row<saga_row>(rows, key.view()));
    auto& row = edited->value;
    const bool stored = !std::holds_alternative<run::started>(happened);
    if (stored && !edited->existed) return {};  // the run has expired
    // A new run may reuse the ID of an expired one.
    if (!stored && edited->existed) remove_index_keys(std::exchange(row, {}), tenant, rows);
    if (!stored) row.id = logged.entity.id();
    const auto before = row.status;
    const auto terms_before = index_terms(row);
    if (!std::visit([&](const auto& fact) { return tell(row, fact); }, happened)) return {};

    if (!stored) rows.insert(saga_index_key('a', {tenant}, row).view(), row.id);
    if (row.status != before) {
      if (stored) rows.remove(bytes(saga_index_key('s', {tenant, to_string(before)}, row).view()));
      rows.insert(saga_index_key('s', {tenant, to_string(row.status)}, row).view(), row.id);
    }
    const auto terms = index_terms(row);
    for (const auto& term : terms_before)
      if (!std::ranges::binary_search(terms, term)) rows.remove(bytes(saga_index_key('t', {tenant, term}, row).view()));
    for (const auto& term : terms)
      if (!std::ranges::binary_search(terms_before, term))
        rows.insert(saga_index_key('t', {tenant, term}, row).view(), row.id);
    rows.put_decoded(key.view(), edited);
    return {};
  }

  result<void> remove_expired_run(const entity_key& run, timestamp until,
                                  runtime::projection_rows& rows) const override {
    auto key = row_key(run.tenant(), run.id());
    BV_ASSIGN(const auto row, common::edit_row<saga_row>(rows, key));
    if (!row->existed || row->value.started_at > until || mutated("expired-run-keeps-row")) return {};
    remove_index_keys(row->value, run.tenant(), rows);
    rows.remove(std::move(key));
    return {};
  }
};

// --- Pages
// ---------------------------------------------------------------------------------------------------

result<bytes> from_cursor(std::string_view text) {
  auto place = from_lower_hex(text).value_or("");
  if (place.size() <= time_size_bytes)
    return failure(error_kind::invalid, "cursor_invalid", "the cursor was not returned by this list", "cursor");
  return place;
}

/// A run must match all that are set.
struct run_filter {
  run::status status = run::status::unstarted;
  std::optional<std::string> definition = {}, parent = {}, reader = {};
  std::vector<std::string> attributes = {};  ///< NAME=VALUE

  [[nodiscard]] bool matches(const saga_row& row) const {
    const auto has_attribute = [&](const std::string& text) {
      return std::ranges::count(row.attributes, text, attribute_text) > 0;
    };
    return (status == run::status::unstarted || row.status == status) &&
           (!definition || row.definition == *definition) && (!parent || row.parent == parent) &&
           (!reader || std::ranges::count(row.readers, *reader) > 0) && std::ranges::all_of(attributes, has_attribute);
  }

  /// Of the indices that have every matching run. Each ends with a slash.
  [[nodiscard]] std::vector<bytes> index_prefixes(std::string_view tenant) const {
    std::vector<bytes> prefixes;
    const auto add = [&](term_kind kind, std::string_view text) {
      prefixes.push_back(key_in('t', tenant).append(index_term(kind, text)).append("/"));
    };
    if (parent) add(term_kind::parent, *parent);
    if (reader) add(term_kind::reader, *reader);
    for (const auto& text : attributes) add(term_kind::attribute, text);
    if (status != run::status::unstarted) prefixes.push_back(status_prefix(tenant, status));
    if (prefixes.empty()) prefixes.push_back(key_in('a', tenant));
    return prefixes;
  }
};

/// Reads one index in batches. A place is a key without the prefix: the time, then the run's ID.
class saga_index_reader {
 public:
  saga_index_reader(const runtime::projection_view& view, bytes prefix, std::size_t batch_size)
      : view_(&view), prefix_(std::move(prefix)), batch_size_(batch_size) {}

  /// Empty if there is none. `place` must not decrease from call to call.
  result<bytes> first_after(const bytes& place) {
    if (!is_exhausted_ && (batch_.empty() || batch_.back() <= place)) {
      batch_.clear();
      auto until = prefix_;
      until.back() = '/' + 1;
      BV_TRY(view_->scan_first(prefix_ + place + '\0', until, false, batch_size_, [&](bytes_view key, bytes_view) {
        batch_.emplace_back(key.substr(prefix_.size()));
        return batch_.size() < batch_size_;
      }));
      is_exhausted_ = batch_.size() < batch_size_;
    }
    const auto found = std::ranges::upper_bound(batch_, place);
    return found == batch_.end() ? bytes() : *found;
  }

 private:
  const runtime::projection_view* view_;
  bytes prefix_;
  std::size_t batch_size_;
  std::vector<bytes> batch_;
  bool is_exhausted_ = false;
};

/// The first place after `place` at which a run can be in all of the indices. Empty if there is none.
result<bytes> next_candidate(std::vector<saga_index_reader>& indices, const bytes& place) {
  bytes candidate;
  for (auto& index : indices) {
    BV_ASSIGN(auto next, index.first_after(place));
    if (next.empty()) return next;
    if (next > candidate) candidate = std::move(next);
  }
  return candidate;
}

result<saga_page> page_of(const runtime::projection_view& view, std::string_view tenant, const run_filter& filter,
                          std::uint32_t limit, const std::optional<std::string>& cursor) {
  for (const auto& text : filter.attributes)
    if (text.find('=') == std::string::npos)
      return failure(error_kind::invalid, "attribute_filter_invalid",
                     "an attribute filter has the form NAME=VALUE, not '" + text + "'", "attribute");
  bytes place;
  if (cursor && !cursor->empty()) {
    BV_ASSIGN(place, from_cursor(*cursor));
  }
  std::vector<saga_index_reader> indices;
  // One more than a page, so that a full last page knows that it is the last.
  const auto batch_size = std::max<std::size_t>(limit + 1, filter.definition ? sparse_batch_size : 0);
  for (auto& prefix : filter.index_prefixes(tenant)) indices.emplace_back(view, std::move(prefix), batch_size);

  saga_page page;
  page.lag = view.status().events_behind;
  for (std::size_t seen = 0;; ++seen) {
    BV_ASSIGN(auto candidate, next_candidate(indices, place));
    if (candidate.empty()) return page;
    if (page.items.size() == limit || seen == rows_per_request_max) break;
    place = std::move(candidate);
    BV_ASSIGN(auto row, common::row_at<saga_row>(view, row_key(tenant, place.substr(time_size_bytes))));
    if (!row || !filter.matches(*row)) continue;  // no row: the index was read a moment before it
    row->readers.clear();
    page.items.push_back(*std::move(row));
  }
  page.next_cursor = to_hex(place);
  return page;
}

template <class Query>
result<bytes> operators_page(const runtime::projection_view& view, std::string_view tenant, const Query& query,
                             run::status status) {
  const run_filter filter{
      .status = status, .definition = query.definition, .parent = query.parent, .attributes = query.attribute};
  return page_of(view, tenant, filter, query.limit, query.cursor).map([](const auto& page) { return encode(page); });
}

result<bytes> list_response(const runtime::projection_view& view, std::string_view tenant,
                            const saga_list::list_sagas& query, const runtime::asking&) {
  return operators_page(view, tenant, query, query.status);
}

result<bytes> list_response(const runtime::projection_view& view, std::string_view tenant,
                            const saga_list::list_dead_letters& query, const runtime::asking&) {
  return operators_page(view, tenant, query, run::status::parked);
}

result<bytes> list_response(const runtime::projection_view& view, std::string_view tenant,
                            const saga_list::list_bv_runs& query, const runtime::asking& from) {
  const run_filter filter{.status = query.status, .definition = query.definition, .reader = from.principal};
  BV_ASSIGN(const auto found, page_of(view, tenant, filter, query.limit, query.cursor));
  saga_list::bv_run_page page{.next_cursor = found.next_cursor};
  for (const auto& row : found.items)
    page.items.push_back({row.id, row.definition, row.status, row.started_at, row.updated_at});
  return encode(page);
}

template <class Query>
class list_query final : public runtime::query_handler {
 public:
  explicit list_query(view_handle view) : view_(std::move(view)) {}

  const schema::query_contract& contract() const override { return contract_of(Query{}); }

  result<bytes> answer(bytes_view parameters, const runtime::asking& from, std::string_view tenant) const override {
    Query query;
    BV_TRY(decode(parameters, query));
    BV_TRY(validate(query));
    return list_response(*view_, tenant, query, from);
  }

 private:
  view_handle view_;
};

template <class Query>
std::unique_ptr<runtime::query_handler> make_saga_query(view_handle view) {
  return std::make_unique<list_query<Query>>(std::move(view));
}

}  // namespace

domain_view saga_view() {
  return {std::make_shared<saga_list_projection>(),
          {make_saga_query<saga_list::list_sagas>, make_saga_query<saga_list::list_dead_letters>,
           make_saga_query<saga_list::list_bv_runs>}};
}

}  // namespace bv::sagas
