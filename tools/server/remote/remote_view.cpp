// The handler computes a page in calls of several events. A call carries the rows that the handler has asked for so far:
//
//   events 1 to 100, no rows      →  changes of none; rows A and B are missing
//   events 1 to 100, rows A, B    →  changes of 1 to 100
//
// The changes stay here until the whole page is computed, so the table and its cursors are written together as usual.
#include "tools/server/remote/remote_view.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/hash.hpp"
#include "protocols/edge/json_text.hpp"
#include "runtime/shard_rows/scripted_keys.hpp"
#include "tools/server/remote/handler_link.hpp"
#include "tools/server/remote/view_query.hpp"

namespace bv::remote {
namespace {

constexpr std::size_t view_events_per_call_max = 256;
constexpr std::size_t key_size_bytes_max = 1000;
constexpr std::size_t row_size_bytes_max = std::size_t{256} << 10;
constexpr std::size_t rows_per_call_size_bytes_max = std::size_t{2} << 20;
/// Calls that only ask for rows. An event needs several if the key of a row depends on another row.
constexpr std::size_t calls_per_event_max = 100;

struct view_parts {
  std::string name;
  std::uint32_t declared_revision = 0, revision = 0;
  runtime::event_order order = runtime::event_order::causal;
  bool handles_deletion = false;
  std::optional<runtime::per_shard_rows> per_shard;
  handler_context context;
  const schema::struct_type* row = nullptr;
  std::vector<runtime::event_interest> interests;
  std::map<std::string, const schema::struct_type*, std::less<>> event_roots;  ///< by aggregate
  /// Halved when a call fails and doubled when one succeeds, so that a slow handler makes progress.
  mutable std::atomic<std::size_t> events_per_call{view_events_per_call_max};
};

using row_changes = std::vector<std::pair<bytes, std::optional<bytes>>>;
/// For each key in the table: the members `tenant` and `key`, as the handler wrote them.
using wanted_rows = std::map<bytes, std::string>;

struct projected {
  std::vector<row_changes> applied;  ///< for the first events of the call
  wanted_rows missing;
  std::optional<error> failed;  ///< of the event after those
};

error invalid_projection(std::string problem) {
  return {error_kind::internal, "handler_answer_invalid", "the handler's response is invalid", std::move(problem)};
}

std::optional<bytes> read_row(const schema::struct_type& type, const json_value& row) {
  if (!row) return std::nullopt;
  row.take(message_from(type, row.node()));
  // Stored as the handler wrote it, without defaults: what `get` returns must not depend on where a call ended.
  auto json = row.json();
  if (json.size() > row_size_bytes_max) row.reject("must not exceed " + std::to_string(row_size_bytes_max) + " bytes");
  return json;
}

/// `tenants`: of the call's events. An error cannot be attributed to one of them.
result<projected> read_projected(const schema::struct_type& row, const std::vector<std::string>& tenants,
                                 const schema::json_node& node) {
  json_fault fault;
  const json_value response(node, fault);
  response.allow_only({"id", "applied", "missing", "failed"});
  projected read;
  if (const auto text = response["failed"]) read.failed = handler_failure(text.text());
  if (!response["applied"]) return failure(read.failed.value_or(invalid_projection("applied: is missing")));
  const auto applied = response["applied"].elements();
  if (applied.size() + (read.failed ? 1 : 0) > tenants.size()) response.reject("has more results than events");
  for (const auto& entry : response["missing"].elements()) {
    const auto tenant = entry["tenant"].text();
    if (std::ranges::find(tenants, tenant) == tenants.end()) entry["tenant"].reject("is not the tenant of an event");
    read.missing.emplace(row_key(tenant, entry["key"]),
                         R"({"tenant":)" + entry["tenant"].json() + R"(,"key":)" + entry["key"].json());
  }
  if (fault) return failure(invalid_projection(*fault));
  for (const auto& changes : applied) {
    row_changes rows;
    for (const auto& change : changes.elements()) {
      change.allow_only({"key", "row"});
      rows.emplace_back(row_key(tenants[read.applied.size()], change["key"]), read_row(row, change["row"]));
      if (rows.back().first.size() > key_size_bytes_max)
        change["key"].reject("must not exceed " + std::to_string(key_size_bytes_max) + " bytes");
    }
    if (fault) {
      read.failed = invalid_projection(*fault);
      break;
    }
    read.applied.push_back(std::move(rows));
  }
  return read;
}

class handler_page final : public runtime::remote_page {
 public:
  handler_page(std::shared_ptr<const view_parts> view, std::span<const runtime::logged_event* const> events,
               std::function<void()> wake)
      : view_(std::move(view)), events_(events.begin(), events.end()), wake_(std::move(wake)) {}

  result<bool> advance(const runtime::projection_rows& rows) override {
    if (in_flight_) {
      std::unique_lock lock(in_flight_->mutex);
      auto response = std::move(in_flight_->response);
      lock.unlock();
      if (!response) return false;
      in_flight_.reset();
      if (*response)
        accept(std::move(**response));
      else
        BV_TRY(recover(response->error()));
    }
    while (!in_flight_ && !failed_ && applied_.size() < events_.size()) BV_TRY(send(rows));
    return !in_flight_;
  }

  result<void> apply(const runtime::logged_event& event, runtime::projection_rows& rows) const override {
    const auto found = applied_.find({event.shard, event.offset});
    if (found == applied_.end()) return failure(failed_.value());
    for (const auto& [key, row] : found->second) row ? rows.put(key, *row) : rows.remove(key);
    return {};
  }

 private:
  struct pending_call {
    std::mutex mutex;
    std::optional<result<projected>> response;
  };

  /// Starts again with half as many events and no rows. False if the calls began with one event.
  bool split_call() {
    if (call_size_ <= 1) return false;
    view_->events_per_call = call_size_ / 2;
    call_end_ = applied_.size();
    return true;
  }

  result<void> recover(const error& fault) {
    const bool split = split_call();
    if (fault.kind != error_kind::internal) return failure(fault);
    if (!split) failed_ = fault;
    return {};
  }

  void accept(projected response) {
    const auto wanted_before = wanted_.size();
    wanted_.merge(response.missing);
    failed_ = std::move(response.failed);
    calls_without_progress_ = response.applied.empty() ? calls_without_progress_ + 1 : 0;
    for (auto& changes : response.applied) {
      for (const auto& [key, row] : changes) changed_.insert_or_assign(key, row);
      const auto& event = *events_[applied_.size()];
      applied_.emplace(runtime::event_position{event.shard, event.offset}, std::move(changes));
    }
    if (applied_.size() == call_end_)
      view_->events_per_call = std::min(2 * view_->events_per_call, view_events_per_call_max);
    if (failed_ || calls_without_progress_ == 0) return;
    if (wanted_.size() == wanted_before) failed_ = invalid_projection("it applies no event and asks for no new row");
    if (calls_without_progress_ >= calls_per_event_max)
      failed_ =
          handler_failure("the event still asks for rows after " + std::to_string(calls_per_event_max) + " calls");
  }

  /// Adds the call's events, and returns their tenants. Fails only if the first one cannot be read.
  result<std::vector<std::string>> add_events(edge::json_text& out) {
    std::vector<std::string> tenants;
    std::size_t size_bytes = 0;
    for (auto index = applied_.size(); index < call_end_ && size_bytes < handler_link::batch_size_bytes_max; ++index) {
      const auto& event = *events_[index];
      const auto json = schema::to_json(*view_->event_roots.find(event.entity.type())->second, event.payload);
      if (!json && tenants.empty()) return failure(error_kind::internal, "event_unreadable", describe(json.error()));
      if (!json) break;
      out.open('{').raw("meta", metadata_of(event)).raw("event", *json).close('}');
      size_bytes += json->size();
      tenants.emplace_back(event.entity.tenant());
    }
    call_end_ = applied_.size() + tenants.size();
    return tenants;
  }

  /// Adds the rows that the handler has asked for. False if they are too large.
  result<bool> add_rows(edge::json_text& out, const runtime::projection_rows& rows) const {
    std::size_t size_bytes = 0;
    for (const auto& [key, address] : wanted_) {
      const auto change = changed_.find(key);
      BV_ASSIGN(const auto row,
                change == changed_.end() ? rows.get(key) : result<std::optional<bytes>>(change->second));
      const auto entry = address + R"(,"row":)" + row.value_or("null") + "}";
      size_bytes += entry.size();
      if (size_bytes > rows_per_call_size_bytes_max) return false;
      out.raw({}, entry);
    }
    return true;
  }

  /// Sends a call, makes the next one smaller, or fails the next event.
  result<void> send(const runtime::projection_rows& rows) {
    if (call_end_ == applied_.size()) {
      call_end_ = std::min(applied_.size() + view_->events_per_call, events_.size());
      wanted_.clear();
      call_size_ = call_end_ - applied_.size();
    }
    edge::json_text out;
    out.open('{').text("op", "project").text("view", view_->name).number("revision", view_->declared_revision);
    auto tenants = add_events(out.open('[', "events"));
    if (!tenants) {
      failed_ = tenants.error();
      return {};
    }
    BV_ASSIGN(const bool rows_fit, add_rows(out.close(']').open('[', "rows"), rows));
    if (!rows_fit) {
      if (!split_call())
        failed_ = handler_failure("the event reads more than " + std::to_string(rows_per_call_size_bytes_max) +
                                  " bytes of rows");
      return {};
    }
    in_flight_ = std::make_shared<pending_call>();
    view_->context.ask<projected>(
        "read model " + view_->name, out.close(']').close('}').take(),
        [types = view_->context.types, row = view_->row, tenants = *std::move(tenants)](
            const schema::json_node& response) { return read_projected(*row, tenants, response); },
        [call = in_flight_, wake = wake_](result<projected> response) {
          std::unique_lock lock(call->mutex);
          call->response = std::move(response);
          lock.unlock();
          wake();
        });
    return {};
  }

  const std::shared_ptr<const view_parts> view_;
  const std::vector<const runtime::logged_event*> events_;
  const std::function<void()> wake_;
  std::map<runtime::event_position, row_changes> applied_;  ///< for the first events
  std::map<bytes, std::optional<bytes>> changed_;           ///< by those events together
  std::optional<error> failed_;                             ///< of the event after them
  std::size_t call_end_ = 0;                                ///< the calls have the events up to here
  std::size_t call_size_ = 0;                               ///< how many events wanted_ was collected for
  wanted_rows wanted_;
  std::size_t calls_without_progress_ = 0;
  std::shared_ptr<pending_call> in_flight_;
};

class remote_projection final : public runtime::projection {
 public:
  explicit remote_projection(std::shared_ptr<const view_parts> view) : view_(std::move(view)) {}

  std::string name() const override { return view_->name; }
  std::uint32_t revision() const override { return view_->revision; }
  std::vector<runtime::event_interest> interests() const override { return view_->interests; }
  runtime::event_order order() const override { return view_->order; }
  std::optional<runtime::per_shard_rows> per_shard() const override { return view_->per_shard; }
  bool handles_deletion() const override { return view_->handles_deletion; }
  bool is_remote() const override { return !view_->context.is_synchronous; }

  result<void> apply(const runtime::logged_event& event, runtime::projection_rows& rows) const override {
    if (is_remote())
      return failure(error_kind::unavailable, "handler_unavailable", "only a node can call a remote handler");
    handler_page page(view_, std::array{&event}, [] {});
    for (bool computed = false; !computed;) {
      BV_ASSIGN(computed, page.advance(rows));
    }
    return page.apply(event, rows);
  }
  std::unique_ptr<runtime::remote_page> open_page(std::span<const runtime::logged_event* const> events,
                                                  const std::function<void()>& wake) const override {
    return std::make_unique<handler_page>(view_, events, wake);
  }

 private:
  const std::shared_ptr<const view_parts> view_;
};

std::optional<runtime::per_shard_rows> read_view_placement(const json_value& placement,
                                                           const std::vector<std::string>& events) {
  if (!placement.is(schema::json_node::type::text))
    return placement.flag() ? std::optional(runtime::per_shard_rows{}) : std::nullopt;
  const std::string type(placement.text()), prefix = type + ".";
  if (!std::ranges::all_of(events, [&](const std::string& name) { return name.starts_with(prefix); }))
    placement.reject("must be true, or the type of all events in `on` if each key starts with its ID");
  return runtime::keyed_by_first_part(type);
}

void link_view(view_parts& view, const json_value& declaration) {
  const auto& known = *view.context.known;
  std::map<std::string, std::vector<std::uint16_t>> ordinals;
  for (const auto& name : declaration["on"].elements()) {
    const auto event = name.take(known.find_event(name.text()));
    if (!event.aggregate) return;
    ordinals[event.aggregate->contract().name()].push_back(event.ordinal);
    view.event_roots[event.aggregate->contract().name()] = &event.aggregate->event();
  }
  for (auto& [type, members] : ordinals) {
    std::ranges::sort(members);
    view.interests.push_back({type, std::move(members)});
  }
  for (const auto& [name, rule] : declaration["queries"].members())
    if (known.queries.count(name) > 1) rule.reject("another read model has a query of this name");
}

}  // namespace

remote_view make_remote_view(const json_value& declaration, const handler_context& context) {
  constexpr std::int64_t revision_max = 1'000'000;
  declaration.allow_only({"name", "revision", "row", "order", "perShard", "handlesDeletion", "on", "queries"});
  const auto view = std::make_shared<view_parts>();
  view->name = definition_name(declaration["name"], "_");
  const auto has_name = [&](const domain_view& other) { return other.rules->name() == view->name; };
  if (view->name.starts_with("bv_") || std::ranges::any_of(built_in_views(), has_name))
    declaration["name"].reject("is reserved for a built-in read model");
  view->declared_revision = static_cast<std::uint32_t>(declaration["revision"].integer(0, revision_max));
  const auto order = declaration["order"].text_or("causal");
  if (order != "causal" && order != "entity") declaration["order"].reject(R"(must be "causal" or "entity")");
  if (order == "entity") view->order = runtime::event_order::per_entity;
  view->handles_deletion = declaration["handlesDeletion"].flag();
  view->context = context;
  view->row = declaration["row"].take(context.types->find_struct(declaration["row"].text()));

  auto events = declaration["on"].texts();
  if (events.empty()) declaration["on"].reject("must name at least one event");
  std::ranges::sort(events);
  view->per_shard = read_view_placement(declaration["perShard"], events);
  auto fingerprint = std::to_string(view->declared_revision);
  for (const auto& name : events) fingerprint.append(" ").append(name);
  if (view->per_shard) fingerprint.append(" ").append(declaration["perShard"].json());
  view->revision = static_cast<std::uint32_t>(hash64(fingerprint));

  remote_view made{{std::make_shared<const remote_projection>(view), {}},
                   [view, declaration] { link_view(*view, declaration); }};
  if (view->row)
    for (const auto& [name, rule] : declaration["queries"].members())
      made.view.queries.push_back(make_view_query(context.types, *view->row, name, rule));
  return made;
}

}  // namespace bv::remote
