#pragma once

#include <bitvelocity/toolkit/projection.hpp>
#include <memory>
#include <optional>
#include <string_view>

#include "actors/shop/catalogue/contracts/browse.hpp"
#include "actors/shop/catalogue/contracts/listing.hpp"

namespace bv::catalogue {

using common::row_at;

inline constexpr std::string_view listings_name = "catalogue", picture_view_name = "bv_picture_details";

/// Keys of the read model `catalogue`; views/listings.cpp draws them.
bytes listing_key(std::string_view tenant, std::string_view product_id);
bytes family_prefix(std::string_view tenant, std::string_view family);
bytes cards_prefix(std::string_view tenant, std::size_t shard);
bytes progress_key(std::string_view tenant);

bytes picture_key(std::string_view tenant, std::string_view id);

/// To whom a product is shown, and how.
struct showing {
  const runtime::asking& to;
  std::string_view tenant;
  std::string currency, language;  ///< empty: the product's own
  std::size_t pictures_max = 1;
};

/// Nothing if it is not published, or has no price in the currency.
std::optional<browse::article> article_of(const commerce::product::state& product, const showing& how);

std::unique_ptr<runtime::projection> make_listings();
std::unique_ptr<runtime::query_handler> make_get_article(common::view_handle listings);
std::unique_ptr<runtime::query_handler> make_list_entries(common::view_handle listings);

std::unique_ptr<runtime::projection> make_picture_view();
std::unique_ptr<runtime::projection> make_picture_details();
std::unique_ptr<runtime::query_handler> make_get_picture_file(common::view_handle picture_view);

std::unique_ptr<runtime::projection> make_import_faults();
std::unique_ptr<runtime::query_handler> make_list_import_faults(common::view_handle import_faults);
std::unique_ptr<runtime::query_handler> make_download_import_picture(common::view_handle import_faults);

}  // namespace bv::catalogue
