#include "protocols/connector/entity/undeclared_watch.hpp"

#include "protocols/connector/entity/entity_link.hpp"
#include "runtime/log/interest_in.hpp"
#include "runtime/partial/deferred_reads.hpp"
#include "runtime/shard_of.hpp"

namespace bv::connector {

result<connectors::bv_connectors::bv_connector_list> list_connectors(const runtime::query_handler& query) {
  BV_ASSIGN(const auto response, query.answer(encode(connectors::bv_connectors::list_bv_connectors{}),
                                              {{.source = runtime::origin::node}}, entity_key::default_tenant));
  connectors::bv_connectors::bv_connector_list list;
  BV_TRY(decode(response, list));
  return list;
}

undeclared_watch::undeclared_watch(const connector_host& host, const runtime::query_handler& list,
                                   std::set<std::string> declared, std::function<void()> wake)
    : host_(host), list_(list), declared_(std::move(declared)), responses_(std::make_shared<inbox>(std::move(wake))) {}

std::optional<timestamp> undeclared_watch::turn(timestamp now) {
  constexpr std::size_t page_bytes = std::size_t{64} << 10;
  now_ = now;
  responses_->work_off();
  if (!followed_ && now < restart_at_) return restart_at_;
  if (!followed_) list_all();
  auto& log = host_.store.log;
  const auto declarations = runtime::interest_in<model::contract, model::declared>();
  const auto read = runtime::read_available(log, *followed_, page_bytes, {&declarations, 1}, [this](const auto& page) {
    for (const auto& event : page.events) add(event.entity.id());
    return result<void>();
  });
  if (!read) {
    restart_later();
    return restart_at_;
  }
  for (auto& [id, marked] : others_) {
    const bool leads = log.led_here(runtime::shard_of(entity_of(id), log.shard_count()));
    if (!std::exchange(marked, leads) && leads) undeclare(id);
  }
  return read->next_at(now);
}

/// The log is followed from before the list is read, so that no declaration falls between the two.
void undeclared_watch::list_all() {
  followed_ = ends_of(host_.store.log);
  host_.entities.when_current({}, responses_->handler([this](const result<void>& current) {
    const auto list = current.and_then([this] { return list_connectors(list_); });
    if (!list) return restart_later();
    for (const auto& row : list->items) add(row.id);
  }));
}

void undeclared_watch::add(std::string_view id) {
  if (const std::string name(id); !declared_.contains(name)) others_[name] = false;
}

void undeclared_watch::undeclare(const std::string& id) {
  const auto on_receipt = [this, id](const result<runtime::receipt>& receipt) {
    if (!receipt && receipt.error().code == "connector_unknown") return void(others_.erase(id));
    if (!receipt) return restart_later();
    const error why{error_kind::invalid, "connector_undeclared",
                    "it keeps its position, and retention waits for it for seven days; declare it again, or remove it"};
    if (!receipt->events.empty()) host_.log("a connector is missing from the config file", id, &why);
  };
  host_.entities.ask({.entity = entity_of(id),
                      .command = model::contract::encode(model::command{model::undeclare{}}),
                      .from = {.source = runtime::origin::node}},
                     responses_->handler(on_receipt));
}

void undeclared_watch::restart_later() {
  followed_.reset();
  restart_at_ = now_ + std::chrono::seconds{1};
}

}  // namespace bv::connector
