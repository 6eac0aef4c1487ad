// The storefront settings, split by reader. Every page view reads the frame, so the long legal texts have their own rows.
//
//   f/<tenant>          the appearance, and which legal pages exist
//   p/<tenant>/<kind>   the text of a legal page
//   m/<tenant>          the merchant's address, which no query returns

#include "actors/shop/storefront/views/published.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/projection.hpp>

#include "actors/shop/storefront/contracts/bv_storefront.hpp"
#include "actors/shop/storefront/contracts/bv_storefront_view.hpp"

namespace bv::storefront {
namespace {

using bv_storefront::page_kind;
using bv_storefront_view::bv_legal_text;
using bv_storefront_view::bv_storefront_frame;
using bv_storefront_view::get_bv_legal_text;
using bv_storefront_view::get_bv_storefront_frame;

bytes frame_key(std::string_view tenant) { return common::row_key('f', {tenant}); }
bytes order_mail_key(std::string_view tenant) { return common::row_key('m', {tenant}); }
bytes page_key(std::string_view tenant, page_kind kind) {
  return common::row_key('p', {tenant, std::to_string(static_cast<int>(kind))});
}

struct row_writer {
  std::string_view tenant;
  runtime::projection_rows& rows;

  result<void> operator()(const bv_storefront::appearance_set& evt) const {
    return common::change_row<bv_storefront_frame>(rows, frame_key(tenant),
                                                   [&](auto& frame) { frame.appearance = evt.appearance; });
  }
  result<void> operator()(const bv_storefront::page_published& evt) const {
    rows.put(page_key(tenant, evt.page.kind), encode(bv_legal_text{evt.page.text, 0}));
    return set_listed(evt.page.kind, true);
  }
  result<void> operator()(const bv_storefront::page_removed& evt) const {
    rows.remove(page_key(tenant, evt.kind));
    return set_listed(evt.kind, false);
  }
  result<void> operator()(const bv_storefront::order_mail_set& evt) const {
    rows.put(order_mail_key(tenant), encode(evt.order_mail));
    return {};
  }

  [[nodiscard]] result<void> set_listed(page_kind kind, bool listed) const {
    return common::change_row<bv_storefront_frame>(rows, frame_key(tenant), [&](auto& frame) {
      std::erase(frame.pages, kind);
      if (listed) frame.pages.insert(std::ranges::upper_bound(frame.pages, kind), kind);
    });
  }
};

class published_projection final : public runtime::projection {
 public:
  std::string name() const override { return std::string(published_name); }
  std::uint32_t revision() const override { return 1; }
  runtime::event_order order() const override { return runtime::event_order::per_entity; }
  std::vector<runtime::event_interest> interests() const override {
    return {runtime::interest_in<bv_storefront::contract>()};
  }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const override {
    bv_storefront::event evt;
    BV_TRY(bv_storefront::contract::decode(logged.payload, evt));
    return std::visit(row_writer{logged.entity.tenant(), rows}, evt);
  }
};

result<bv_storefront_frame> get_frame(const get_bv_storefront_frame&, const runtime::asking&, std::string_view tenant,
                                      const runtime::projection_view& view) {
  return common::row_or_empty<bv_storefront_frame>(view, frame_key(tenant));
}

result<bv_legal_text> get_legal_text(const get_bv_legal_text& query, const runtime::asking&, std::string_view tenant,
                                     const runtime::projection_view& view) {
  return common::row_or_empty<bv_legal_text>(view, page_key(tenant, query.kind));
}

}  // namespace

std::unique_ptr<runtime::projection> make_published() { return std::make_unique<published_projection>(); }

std::unique_ptr<runtime::query_handler> make_get_frame(common::view_handle view) {
  return std::make_unique<common::query_of<get_bv_storefront_frame, bv_storefront_frame>>(std::move(view), get_frame);
}

std::unique_ptr<runtime::query_handler> make_get_legal_text(common::view_handle view) {
  return std::make_unique<common::query_of<get_bv_legal_text, bv_legal_text>>(std::move(view), get_legal_text);
}

std::string merchant_email(const runtime::context& ctx) {
  const auto row = ctx.find<bv_storefront::order_mail>(published_name, order_mail_key(ctx.self.tenant()));
  return row ? row->email : std::string();
}

bool may_have_merchant_email(const runtime::projection_view& view, const runtime::logged_event& event) {
  const auto row = common::row_or_empty<bv_storefront::order_mail>(view, order_mail_key(event.entity.tenant()));
  return !row || !row->email.empty();
}

}  // namespace bv::storefront
