// A read model of all cards and their points: one row per card, keyed by card ID.
#include <bitvelocity/view.hpp>

#include "contracts/card.hpp"
#include "parts.hpp"

namespace my_project {
namespace {

bv::result<void> update_row(bv::rows& rows, const bv::happened<card::event>& entry) {
  BV_ASSIGN(auto row, rows.get<card::holder>(entry.id));
  row.id = entry.id;
  if (const auto* earned = std::get_if<card::earned>(&entry.event)) row.points += earned->points;
  if (const auto* held = std::get_if<card::held>(&entry.event)) row.points -= held->points;
  if (const auto* released = std::get_if<card::released>(&entry.event)) row.points += released->points;
  rows.put(entry.id, row);
  return {};
}

bv::result<card::holders_page> list(const card::list_holders& query, const bv::table& rows) {
  card::holders_page page;
  BV_ASSIGN(page.next_cursor, rows.page("", query.cursor, query.limit, page.items));
  return page;
}

}  // namespace

bv::domain_view holders() { return bv::view("holders", bv::revision{1}).on<card::contract>(update_row).query<list>(); }

}  // namespace my_project
