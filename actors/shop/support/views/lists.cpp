#include "actors/shop/support/views/lists.hpp"

#include <algorithm>
#include <functional>

#include "actors/shop/support/views/keys.hpp"

namespace bv::support {
namespace {

using namespace bv_support_view;

/// As many as an account keeps access to.
constexpr std::size_t former_guests_max = 1000;

key_range newest_first(std::string prefix) { return {.prefix = std::move(prefix), .descending = true}; }

key_range range_of(const list_bv_cases& query, std::string_view agent) {
  if (query.order_id) return newest_first(lists::of_order(*query.order_id));
  switch (query.list) {
    case case_list::mine: return newest_first(lists::of_agent(agent));
    case case_list::open: return newest_first(lists::open_cases());
    case case_list::closed: return newest_first(lists::closed_cases());
    case case_list::queue: break;
  }
  return {lists::queue()};
}

auto append_to(std::vector<support_case::state>& items) {
  return [&items](std::string_view, support_case::state row) {
    items.push_back(std::move(row));
    return true;
  };
}

}  // namespace

result<bv_case_page> list_cases(const list_bv_cases& query, const table& view) {
  bv_case_page page;
  BV_ASSIGN(page.next_cursor, view.page<support_case::state>(range_of(query, view.principal()), query.cursor,
                                                             query.limit, append_to(page.items)));
  return page;
}

result<bv_case_page> my_cases(const my_bv_cases& query, const table& view) {
  std::vector<std::string> principals{std::string(view.principal())};
  BV_TRY(view.scan<former_guest>({guest_key(view.principal(), "")}, former_guests_max,
                                 [&](std::string_view, former_guest row) {
                                   principals.push_back(std::move(row.guest));
                                   return true;
                                 }));
  bv_case_page page;
  for (const auto& principal : principals) {
    BV_TRY(view.scan<support_case::state>(newest_first(lists::of_customer(principal)), query.limit,
                                          append_to(page.items)));
    std::ranges::stable_sort(page.items, std::greater{}, &support_case::state::updated_at);
    page.items.resize(std::min<std::size_t>(page.items.size(), query.limit));
  }
  return page;
}

result<bv_agents> list_agents(const list_bv_agents&, const table& view) {
  BV_ASSIGN(const auto stored, view.find<team::state>(team_key));
  const auto current = stored.value_or(team::state{});
  bv_agents response{.answer_within_seconds = current.answer_within_seconds};
  for (const auto& agent : current.agents) {
    BV_ASSIGN(const auto load, view.find<agent_load>(load_key(agent.id)));
    response.items.push_back({agent.id, agent.name, agent.available, load ? load->cases : 0});
  }
  return response;
}

}  // namespace bv::support
