// Read models: rows derived from events, and queries over those rows. Each event is applied exactly once, including
// events older than the read model. Each tenant has its own rows.
//
//     bv::view("holders", bv::revision{1}).on<card::contract>(note).query<list>()
//
// rows.hpp has the classes that handlers and queries use.
#pragma once

#include <bitvelocity/happened.hpp>
#include <bitvelocity/json_text.hpp>
#include <bitvelocity/rows.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "runtime/common/query_of.hpp"
#include "sagas/engine/domain.hpp"

namespace bv {

/// Increase it when the event handlers change. The rows are rebuilt while the old rows continue to serve queries.
struct revision {
  std::uint32_t number;
};

/// Memory that one query keeps between requests, separately on each node and for each tenant. It starts as `Data{}`,
/// and again after a restart, a rebuild of the read model or an eviction. Responses must therefore not depend on it,
/// and `Data` must limit its own size.
template <class Data>
class node_cache {
 public:
  /// Returns `use(Data&)`. Queries run on several threads, and only one at a time is inside this call.
  template <class Use>
  auto with(Use use) {
    const std::scoped_lock lock(mutex_);
    return use(data_);
  }

 private:
  std::mutex mutex_;
  Data data_{};
};

namespace detail {

/// The node_cache objects of one query on one node. Threads: any.
class tenant_caches {
 public:
  /// Beyond this, the cache of the least recently served tenant is dropped.
  static constexpr std::size_t tenants_max = 64;

  result<std::shared_ptr<void>> find_or_make(std::string_view tenant, const runtime::projection_view& served,
                                             std::shared_ptr<void> (*make)());

 private:
  std::mutex mutex_;
  bytes generation_;
  std::vector<std::pair<std::string, std::shared_ptr<void>>> by_recency_;
};

template <class Handler, class Event>
inline constexpr bool has_view_handler = std::is_invocable_v<const Handler&, rows&, const happened<Event>&>;

template <class Contract, class Handler, class Event>
struct view_handler_check {
  static_assert(has_view_handler<Handler, Event> || runtime::rules::replaced<Contract, Event>,
                "this event has no handler: define operator()(bv::rows&, const bv::happened<EVENT>&) const");
};

template <class Contract, class Handler, class Variant>
struct view_overloads;
template <class Contract, class Handler, class... Events>
struct view_overloads<Contract, Handler, std::variant<Events...>> : view_handler_check<Contract, Handler, Events>... {
  explicit view_overloads(Handler overloads) : handler(std::move(overloads)) {}

  result<void> apply(rows& into, happened<std::variant<Events...>> fact) const {
    const auto handle = [&]<class Event>(Event& event) -> result<void> {
      if constexpr (!runtime::rules::replaced<Contract, Event>)
        if constexpr (has_view_handler<Handler, Event>)
          return handler(into, happened<Event>{fact.id, fact.version, fact.at, std::move(event), fact.principal});
      return {};
    };
    return std::visit(handle, fact.event);
  }

  Handler handler;
};

}  // namespace detail

/// Builds a read model. Converts to the `domain_view` that a domain accepts.
class view {
 public:
  /// `name` may contain a-z, 0-9 and _.
  view(std::string name, revision now) : name_(std::move(name)), revision_(now) {}

  /// Applies each event of an aggregate type with a pure function. An error or an exception stops this read model.
  template <class Contract>
  view& on(result<void> (*note)(rows&, const happened<typename Contract::event_type>&)) {
    return add({Contract::reflection().name()},
               [note](const runtime::logged_event& logged, rows& into) -> result<void> {
                 BV_ASSIGN(const auto fact, detail::decode_happened<Contract>(logged));
                 return note(into, fact);
               });
  }

  /// The same for one kind of event: `on<card::contract, card::earned>(note)`. The type's other events are not decoded.
  template <class Contract, class Fact>
  view& on(result<void> (*note)(rows&, const happened<Fact>&)) {
    constexpr auto ordinal = schema::ordinal_of<typename Contract::event_type, Fact>();
    return add({Contract::reflection().name(), {ordinal}},
               [note](const runtime::logged_event& logged, rows& into) -> result<void> {
                 BV_ASSIGN(const auto fact, (detail::decode_fact<Contract, Fact>(logged)));
                 return note(into, fact);
               });
  }

  /// The same with one overload for each event: `handler(rows&, const happened<card::earned>&)` and so on. `handler` is
  /// an object with several `operator()`, or a generic lambda. An event without an overload is a compile error.
  template <class Contract, class Handler>
  view& on_each(Handler handler) {
    using overloads = detail::view_overloads<Contract, Handler, typename Contract::event_type>;
    return add({Contract::reflection().name()},
               [all = overloads(std::move(handler))](const runtime::logged_event& logged, rows& into) -> result<void> {
                 BV_ASSIGN(auto fact, detail::decode_happened<Contract>(logged));
                 return all.apply(into, std::move(fact));
               });
  }

  /// `on("bike.taken", handler)`: one kind of event of an aggregate that has no C++ types. The node checks the name at
  /// startup.
  view& on(std::string event, result<void> (*handler)(rows&, const happened<json_text>&));

  /// Registers a query. `Handler` is `result<Response> (const Query&, const bv::table&)`, where Query has
  /// $Bv.answers. If Response has a `lag` field, it is set to the number of events that the read model has yet to apply.
  /// `Handler` may take a `bv::node_cache<Data>&` as its third parameter.
  template <auto Handler>
  view& query() {
    queries_.push_back(make_of<Handler>(Handler));
    return *this;
  }

  /// Declares that the rows depend only on the order of each entity's own events, not on the causal order of all events.
  /// The read model then stays current while a shard has no leader. The simulator checks the declaration.
  view& per_entity_order() {
    order_ = runtime::event_order::per_entity;
    return *this;
  }

  /// Stores each row only on the replicas of the shard whose events write it. Queries still see all rows. An event may
  /// use only the rows of its own entity, so each key must contain that entity's ID; otherwise the read model stops.
  view& per_shard() {
    per_shard_.emplace();
    return *this;
  }

  /// The same if each key is the ID of an entity of this type, or starts with it as in `join_key({id, …})`. A read of
  /// such a key or prefix then asks only one node.
  template <class Contract>
  view& per_shard() {
    per_shard_.emplace().owner_of = [type = Contract::reflection().name()](bytes_view key) {
      return runtime::owner_in_key(key, 1, type);
    };
    return *this;
  }

  /// Declares that the handlers remove an entity's rows on its `$Bv.deletes` event, and accept that its earlier events
  /// may be missing. Without the declaration, the log keeps the events of the deleted entities that this view follows.
  view& handles_deletion() {
    handles_deletion_ = true;
    return *this;
  }

  /// In a follower region, applies `$Bv.mergeable` events as soon as they are accepted there, and again when they return
  /// from the primary. Their handlers must be idempotent and must order events by stamp, not by arrival or `version`.
  view& mergeable() {
    mergeable_ = true;
    return *this;
  }

  /// Keeps the rows out of the node's row cache. Use it for large rows, such as pictures.
  view& uncached_rows() {
    caches_rows_ = false;
    return *this;
  }

  operator domain_view() const;  // NOLINT: a chain of words ends as the thing that it describes

 private:
  class projection;
  using noting = std::function<result<void>(const runtime::logged_event&, rows&)>;
  view& add(runtime::event_interest events, noting note);

  template <auto Ask, class Query, class Answer>
  static make_query make_of(result<Answer> (*)(const Query&, const table&)) {
    return [](common::view_handle served) -> std::unique_ptr<runtime::query_handler> {
      return std::make_unique<common::query_of<Query, Answer>>(
          std::move(served), [](const Query& asked, const runtime::asking& from, std::string_view tenant,
                                const runtime::projection_view& all) {
            return Ask(asked, {all, tenant, from});
          });
    };
  }

  template <auto Ask, class Query, class Answer, class Data>
  static make_query make_of(result<Answer> (*)(const Query&, const table&, node_cache<Data>&)) {
    return [](common::view_handle served) -> std::unique_ptr<runtime::query_handler> {
      auto ask = [caches = std::make_shared<detail::tenant_caches>()](
                     const Query& asked, const runtime::asking& from, std::string_view tenant,
                     const runtime::projection_view& all) -> result<Answer> {
        const auto make = []() -> std::shared_ptr<void> { return std::make_shared<node_cache<Data>>(); };
        BV_ASSIGN(const auto cache, caches->find_or_make(tenant, all, make));
        return Ask(asked, {all, tenant, from}, *static_cast<node_cache<Data>*>(cache.get()));
      };
      return std::make_unique<common::query_of<Query, Answer>>(std::move(served), std::move(ask));
    };
  }

  std::string name_;
  revision revision_;
  runtime::event_order order_ = runtime::event_order::causal;
  std::optional<runtime::per_shard_rows> per_shard_;
  bool caches_rows_ = true, handles_deletion_ = false, mergeable_ = false;
  std::vector<std::pair<runtime::event_interest, noting>> handlers_;
  std::vector<std::pair<std::string, result<void> (*)(rows&, const happened<json_text>&)>> handlers_by_name_;
  std::vector<make_query> queries_;
};

}  // namespace bv
