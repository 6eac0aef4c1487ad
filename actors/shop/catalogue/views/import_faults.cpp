// The results of imports: more than a state should hold.
//
//   i/<tenant>/<import>                         that there is one
//   f/<tenant>/<import>/<line>                  the fault
//   a/<tenant>/<import>/<code>/<line><number>   an adjustment
//   u/<tenant>/<import>/<picture>               the link to a picture

#include "actors/shop/catalogue/contracts/import_faults.hpp"

#include <bitvelocity/toolkit/contract.hpp>
#include <bitvelocity/toolkit/listing.hpp>

#include "actors/shop/catalogue/contracts/picture_view.hpp"
#include "actors/shop/catalogue/views/views.hpp"

namespace bv::catalogue {
namespace {

bytes faults_prefix(std::string_view tenant, std::string_view import_id) {
  return bytes("f/").append(tenant).append("/").append(import_id).append("/");
}

bytes import_key(std::string_view tenant, std::string_view import_id) {
  return bytes("i/").append(tenant).append("/").append(import_id);
}

class faults_projection final : public runtime::projection {
 public:
  std::string name() const override { return "import_faults"; }
  std::uint32_t revision() const override { return 1; }
  runtime::event_order order() const override { return runtime::event_order::per_entity; }
  std::vector<runtime::event_interest> interests() const override {
    using product_import::event;
    return {
        {"product_import",
         {schema::ordinal_of<event, product_import::begun>(), schema::ordinal_of<event, product_import::chunk_read>(),
          schema::ordinal_of<event, product_import::batch_settled>()}}};
  }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const override {
    product_import::event happened;
    BV_TRY(product_import::contract::decode(logged.payload, happened));
    if (std::holds_alternative<product_import::begun>(happened))
      rows.put(import_key(logged.entity.tenant(), logged.entity.id()), "begun");
    const auto note = [&](const product_import::fault& one) {
      rows.put(faults_prefix(logged.entity.tenant(), logged.entity.id()) + common::ascending(one.line), encode(one));
    };
    if (const auto* fact = std::get_if<product_import::chunk_read>(&happened)) {
      const auto tenant = logged.entity.tenant(), import_id = logged.entity.id();
      for (const auto& one : fact->faults) note(one);
      std::uint64_t number = 0;
      for (const auto& adjustment : fact->adjustments)
        rows.put(common::row_key('a', {tenant, import_id, adjustment.code,
                                       common::ascending(adjustment.line) + common::ascending(number++)}),
                 encode(adjustment));
      for (const auto& link : fact->pictures)
        rows.put(common::row_key('u', {tenant, import_id, link.id}), encode(link));
    }
    if (const auto* fact = std::get_if<product_import::batch_settled>(&happened); fact && fact->fault)
      note(*fact->fault);
    return {};
  }
};

result<void> require_import(const runtime::projection_view& view, std::string_view tenant, const std::string& id) {
  BV_ASSIGN(const auto begun, view.get(import_key(tenant, id)));
  if (begun) return {};
  return import_faults::unknown("import_unknown", "there is no import " + id);
}

result<import_faults::fault_page> list_faults(const import_faults::list_import_faults& query, const runtime::caller&,
                                              std::string_view tenant, const runtime::projection_view& view) {
  BV_TRY(require_import(view, tenant, query.import_id));
  auto prefix =
      query.adjustments ? common::row_key('a', {tenant, query.import_id, ""}) : faults_prefix(tenant, query.import_id);
  if (query.adjustments && query.code && !query.code->empty()) prefix += *query.code + "/";
  import_faults::fault_page page;
  BV_ASSIGN(page.next_cursor, common::fill_page(view, {prefix}, query.adjustments ? 'a' : 'f', query.cursor,
                                                query.limit, [&](const common::index_entry& entry) -> result<bool> {
                                                  BV_TRY(decode(entry.value, page.items.emplace_back()));
                                                  return true;
                                                }));
  return page;
}

/// Finds the link. The node's outgoing HTTP downloads it, because a read model does not reach the network.
result<import_faults::downloaded_picture> next_picture_link(const import_faults::download_import_picture& query,
                                                            const runtime::asking& from, std::string_view tenant,
                                                            const runtime::projection_view& view) {
  BV_TRY(require_import(view, tenant, query.import_id));
  import_faults::downloaded_picture next;
  const auto take = [&](const common::index_entry& entry) -> result<bool> {
    product_import::picture_link link;
    BV_TRY(decode(entry.value, link));
    if (from.find<picture_view::shown_picture>(picture_view_name, picture_key(tenant, link.id))) return false;
    next = {link.id, link.url, link.text, link.line};
    return true;
  };
  BV_ASSIGN(next.next_cursor,
            common::fill_page(view, {common::row_key('u', {tenant, query.import_id, ""})}, 'u', query.cursor, 1, take));
  return next;
}

}  // namespace

std::unique_ptr<runtime::projection> make_import_faults() { return std::make_unique<faults_projection>(); }

std::unique_ptr<runtime::query_handler> make_list_import_faults(common::view_handle view) {
  return std::make_unique<common::query_of<import_faults::list_import_faults, import_faults::fault_page>>(
      std::move(view), list_faults);
}

std::unique_ptr<runtime::query_handler> make_download_import_picture(common::view_handle view) {
  return std::make_unique<common::query_of<import_faults::download_import_picture, import_faults::downloaded_picture>>(
      std::move(view), next_picture_link);
}

}  // namespace bv::catalogue
