#include "actors/shop/storefront/contracts/bv_storefront.hpp"

#include <algorithm>

#include "actors/storefront_aggregates.hpp"

namespace bv::storefront::bv_storefront {
namespace {

using events = std::vector<event>;

events handle(const state& current, const appearance& cmd) {
  return current.appearance == cmd ? events{} : events{appearance_set{cmd}};
}

events handle(const state& current, const legal_page& cmd) {
  const auto stored = std::ranges::find(current.pages, cmd.kind, &legal_page::kind);
  const bool exists = stored != current.pages.end();
  if (cmd.text.find_first_not_of(" \t\r\n") == std::string::npos)
    return exists ? events{page_removed{cmd.kind}} : events{};
  return exists && *stored == cmd ? events{} : events{page_published{cmd}};
}

events handle(const state& current, const order_mail& cmd) {
  return current.order_mail == cmd ? events{} : events{order_mail_set{cmd}};
}

void apply_event(state& current, const appearance_set& evt) { current.appearance = evt.appearance; }
void apply_event(state& current, const order_mail_set& evt) { current.order_mail = evt.order_mail; }
void apply_event(state& current, const page_removed& evt) {
  std::erase_if(current.pages, [&](const legal_page& page) { return page.kind == evt.kind; });
}
void apply_event(state& current, const page_published& evt) {
  apply_event(current, page_removed{evt.page.kind});
  current.pages.insert(std::ranges::upper_bound(current.pages, evt.page.kind, {}, &legal_page::kind), evt.page);
}

}  // namespace

result<std::vector<event>> decide(const state& current, const command& cmd, const runtime::context& ctx) {
  if (ctx.self.id() != "main") return unknown("shop_unknown", "the shop's id must be main");
  return std::visit([&](const auto& alternative) { return handle(current, alternative); }, cmd);
}

void evolve(state& current, const event& evt) {
  std::visit([&](const auto& alternative) { apply_event(current, alternative); }, evt);
}

}  // namespace bv::storefront::bv_storefront

std::unique_ptr<bv::runtime::aggregate_type> bv::storefront::make_bv_storefront() {
  return std::make_unique<runtime::typed_aggregate<bv_storefront::contract>>();
}
