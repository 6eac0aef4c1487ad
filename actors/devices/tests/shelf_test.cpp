#include "actors/devices/contracts/shelf.hpp"

#include "actors/devices/tests/known_fleet.hpp"
#include "actors/shop/commerce/views/stock_view.hpp"

namespace bv::devices::shelf {

TEST_CASE("shelf: it needs a device, a SKU with room and a valid unit weight") {
  test::scenario<contract> story(make_shelf(), "front");
  const mapping mugs{"scale", "weight", "MUG", 0.3};
  story.when(mapping{"scale", "weight", "MUG", -1}).rejected("shelf_invalid", error_kind::invalid);
  story.when(mugs).rejected("device_unknown", error_kind::not_found);
  know(story.facts(), registry_table::devices, "scale", fleet::bv_device_row{});
  story.when(mugs).rejected("sku_unknown", error_kind::not_found);
  story.facts().put(std::string(commerce::stock_view_name), commerce::stock_key("default", "MUG"),
                    encode(commerce::stock_view::stock_row{}));
  story.when(mugs).then({mapped{mugs, ""}}).when(mugs).without_effect().when(remove{}).then({removed{"scale"}});
  story.when(remove{}).rejected("shelf_unknown", error_kind::not_found);
  know(story.facts(), registry_table::counters, "sku/MUG", fleet::counter{32});
  story.when(mugs).rejected("too_many_shelves");
}

}  // namespace bv::devices::shelf
