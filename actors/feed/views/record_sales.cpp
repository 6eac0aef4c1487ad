// Keeps the sales that can be advertised, and what a page needs to know about their products.
#include "actors/feed/views/read_model.hpp"

namespace bv::feed {
namespace {

namespace sale = commerce::sale;
namespace product = commerce::product;
using commerce::sale_ticker::phase;

result<void> update_sale(rows& all, std::string_view id, phase current, std::uint32_t left) {
  BV_ASSIGN(auto row, all.find<stored::promotion>(keys::sale(id)));
  if (!row) return {};
  row->sale->left = left;
  const auto key = keys::promotion(row->until, row->number);
  const bool sold_out = row->sale->quota > 0 && left == 0;
  current == phase::running && !sold_out ? all.put(key, *row) : all.remove(key);
  if (current == phase::over) all.remove(keys::sale(id));
  return {};
}

template <class Event>
void put_product(rows& all, const Event& evt) {
  const auto publication = evt.details && evt.details->publication ? *evt.details->publication : product::publication{};
  all.put(keys::product(evt.sku), stored::product{evt.id, evt.name, publication.draft, publication.from});
}

result<void> record_schedule(rows& all, const happened<sale::scheduled>& fact) {
  BV_ASSIGN(const auto number, next_number(all));
  const auto& plan = fact.event.plan;
  const pages::sale offer{
      .sale_id = fact.event.id, .sku = plan.sku, .price = plan.price, .until = plan.until, .quota = plan.quota};
  all.put(keys::sale(fact.id), stored::promotion{number, plan.until, offer});
  return {};
}

result<void> record_announcement(rows& all, const happened<sale::announced>& fact) {
  return update_sale(all, fact.id, fact.event.phase, fact.event.left);
}

result<void> record_withdrawal(rows& all, const happened<sale::withdrawn>& fact) {
  return update_sale(all, fact.id, phase::over, 0);
}

struct record_product {
  result<void> operator()(rows& all, const happened<product::created>& fact) const {
    put_product(all, fact.event);
    return {};
  }

  template <class Event>
  result<void> operator()(rows& all, const happened<Event>& fact) const {
    const auto key = keys::product(fact.event.sku);
    BV_ASSIGN(const auto row, all.get<stored::product>(key));
    if (row.id != fact.id) return {};  // another product has taken over the SKU
    if constexpr (std::is_same_v<Event, product::updated>)
      put_product(all, fact.event);
    else
      all.remove(key);
    return {};
  }
};

}  // namespace

void follow_sales(view& model) {
  model.on<sale::contract>(record_schedule)
      .on<sale::contract>(record_announcement)
      .on<sale::contract>(record_withdrawal)
      .on_each<product::contract>(record_product{});
}

}  // namespace bv::feed
