// Pictures to be served. The read model `pictures` is per shard. A global one has the `p` rows too, for product lists.
//
//   p/<tenant>/<id>           what a page says of it
//   s/<tenant>/<id>/<width>   one size, as WebP

#include "actors/shop/catalogue/contracts/picture_view.hpp"

#include <algorithm>

#include "actors/shop/catalogue/contracts/picture.hpp"
#include "actors/shop/catalogue/views/views.hpp"

namespace bv::catalogue {
namespace {

using picture_view::shown_picture;

bytes size_key(std::string_view tenant, std::string_view id, std::uint32_t width) {
  return bytes("s/").append(tenant).append("/").append(id).append("/").append(std::to_string(width));
}

class picture_projection final : public runtime::projection {
 public:
  explicit picture_projection(bool has_files) : has_files_(has_files) {}

  std::string name() const override { return std::string(has_files_ ? "pictures" : picture_view_name); }
  std::uint32_t revision() const override { return 1; }
  runtime::event_order order() const override { return runtime::event_order::per_entity; }
  std::vector<runtime::event_interest> interests() const override { return {{"picture"}}; }
  std::optional<runtime::per_shard_rows> per_shard() const override {
    if (!has_files_) return std::nullopt;
    const auto owner_of = [](bytes_view key) { return runtime::owner_in_key(key, 2, "picture"); };
    return runtime::per_shard_rows{.owner_of = owner_of, .is_checked = false};
  }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const override {
    picture::event happened;
    BV_TRY(picture::contract::decode(logged.payload, happened));
    const auto tenant = logged.entity.tenant(), id = logged.entity.id();
    BV_ASSIGN(const auto before, row_at<shown_picture>(rows, picture_key(tenant, id)));
    auto row = before.value_or(shown_picture{});
    if (const auto* fact = std::get_if<picture::described>(&happened)) {
      row.text = fact->text;
      rows.put(picture_key(tenant, id), encode(row));
      return {};
    }
    if (has_files_)
      for (const auto width : row.widths) rows.remove(size_key(tenant, id, width));
    rows.remove(picture_key(tenant, id));
    if (auto* fact = std::get_if<picture::uploaded>(&happened)) {
      row = {.url = "/api/catalog/pictures/" + std::string(id) + "/file", .text = fact->text};
      for (auto& size : fact->sizes) {
        row.width = size.width;
        row.height = size.height;
        row.widths.push_back(size.width);
        if (has_files_) rows.put(size_key(tenant, id, size.width), std::move(size.webp));
      }
      rows.put(picture_key(tenant, id), encode(row));
    }
    return {};
  }

 private:
  const bool has_files_;
};

result<picture_view::picture_file> get_picture_file(const picture_view::get_picture_file& query, const runtime::caller&,
                                                    std::string_view tenant, const runtime::projection_view& view) {
  BV_ASSIGN(const auto row, row_at<shown_picture>(view, picture_key(tenant, query.picture)));
  if (row) {
    const auto enough = std::ranges::lower_bound(row->widths, query.width);
    const auto width = query.width == 0 || enough == row->widths.end() ? row->width : *enough;
    BV_ASSIGN(auto content, view.get(size_key(tenant, query.picture, width)));
    if (content) return picture_view::picture_file{"image/webp", *std::move(content)};
  }
  return picture_view::unknown("picture_unknown", "there is no picture " + query.picture);
}

}  // namespace

bytes picture_key(std::string_view tenant, std::string_view id) {
  return bytes("p/").append(tenant).append("/").append(id);
}

std::unique_ptr<runtime::projection> make_picture_view() { return std::make_unique<picture_projection>(true); }
std::unique_ptr<runtime::projection> make_picture_details() { return std::make_unique<picture_projection>(false); }

std::unique_ptr<runtime::query_handler> make_get_picture_file(common::view_handle view) {
  return std::make_unique<common::query_of<picture_view::get_picture_file, picture_view::picture_file>>(
      std::move(view), get_picture_file);
}

}  // namespace bv::catalogue
