// All cards with their points: a row for each, under its id.
#include <bitvelocity/view.hpp>

#include "contracts/card.hpp"
#include "parts.hpp"

namespace my_project {
namespace {

bv::result<void> note(bv::rows& rows, const bv::happened<card::event>& fact) {
  BV_ASSIGN(auto row, rows.get<card::holder>(fact.id));
  row.id = fact.id;
  if (const auto* earned = std::get_if<card::earned>(&fact.event)) row.points += earned->points;
  if (const auto* held = std::get_if<card::held>(&fact.event)) row.points -= held->points;
  if (const auto* released = std::get_if<card::released>(&fact.event)) row.points += released->points;
  rows.put(fact.id, row);
  return {};
}

bv::result<card::holders_page> list(const card::list_holders& asked, const bv::table& rows) {
  card::holders_page page;
  BV_ASSIGN(page.next_cursor, rows.page("", asked.cursor, asked.limit, page.items));
  return page;
}

}  // namespace

bv::domain_view holders() { return bv::view("holders", bv::revision{1}).on<card::contract>(note).query<list>(); }

}  // namespace my_project
