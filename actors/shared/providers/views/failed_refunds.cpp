#include "actors/shared/providers/contracts/failed_refunds.hpp"

#include <bitvelocity/toolkit/listing.hpp>

#include "actors/shared/providers/providers.hpp"
#include "actors/shared/providers/views/keys.hpp"

namespace bv::providers {
namespace {

result<failed_refunds::failed_refund_page> list_failed_refunds(const failed_refunds::list_failed_refunds& query,
                                                               const runtime::asking&, std::string_view tenant,
                                                               const runtime::projection_view& view) {
  failed_refunds::failed_refund_page page;
  const auto add_row = [&](const common::index_entry& entry) -> result<bool> {
    BV_TRY(decode(entry.value, page.items.emplace_back()));
    return true;
  };
  BV_ASSIGN(page.next_cursor,
            common::fill_page(view, {failed_refunds_prefix(tenant)}, 'f', query.cursor, query.limit, add_row));
  return page;
}

}  // namespace

std::unique_ptr<runtime::query_handler> make_list_failed_refunds(common::view_handle view) {
  return std::make_unique<common::query_of<failed_refunds::list_failed_refunds, failed_refunds::failed_refund_page>>(
      std::move(view), list_failed_refunds);
}

}  // namespace bv::providers
