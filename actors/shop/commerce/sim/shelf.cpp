#include "actors/shop/commerce/sim/shelf.hpp"

namespace bv::sim {
namespace {

shelf from_prop(const prop& one) { return {one.name, static_cast<std::uint32_t>(one.numbers[0]), one.numbers[1]}; }

std::vector<client_step> fill(const prop& one) {
  const auto shelf = from_prop(one);
  const auto price = "{\"minor\":" + std::to_string(shelf.price_minor) + ",\"currency\":\"USD\"}";
  return {ask_step{.entity = "product/p-" + shelf.sku,
                   .command = "create",
                   .body = "{\"sku\":\"" + shelf.sku + "\",\"name\":\"" + shelf.sku +
                           "\",\"category\":\"simulated\",\"price\":" + price +
                           ",\"initialStock\":" + std::to_string(shelf.stock) + "}"},
          await_step{.entity = "inventory/" + shelf.sku,
                     .path = "available",
                     .values = {std::to_string(shelf.stock)},
                     .within = undisturbed_max,
                     .required = true}};
}

}  // namespace

prop_kind shelf_kind() {
  return {.word = "shelf",
          .name = "sku",
          .type = "inventory",
          .numbers = {{"stock", shelf{}.stock, 0, 1'000'000}, {"price_minor", shelf{}.price_minor, 1, 100'000'000}},
          .make = fill};
}

prop to_prop(const shelf& one) { return {"shelf", one.sku, {one.stock, one.price_minor}}; }

std::vector<prop> to_props(const std::vector<shelf>& all) {
  std::vector<prop> made;
  for (const auto& one : all) made.push_back(to_prop(one));
  return made;
}

std::vector<shelf> shelves_of(const plan& in) {
  std::vector<shelf> all;
  for (const auto& one : in.props)
    if (one.kind == "shelf") all.push_back(from_prop(one));
  return all;
}

}  // namespace bv::sim
