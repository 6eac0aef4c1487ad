#include "actors/catalogue_aggregates.hpp"
#include "actors/shop/catalogue/catalogue.hpp"
#include "actors/shop/catalogue/views/views.hpp"

namespace bv::catalogue {

bv::domain domain() {
  return bv::domain("catalogue")
      .aggregate(aggregates())
      .view(make_listings(), {make_search_catalogue, make_get_article, make_list_entries})
      .view(make_picture_view(), {make_get_picture_file})
      .view(make_picture_details(), {})
      .view(make_import_faults(), {make_list_import_faults, make_download_import_picture})
      .saga(enter_batch())
      .saga(set_stock_of_batch())
      .reaction(start_batch());
}

}  // namespace bv::catalogue
