// A picture. Its sizes are made once, when staff uploads it, so that nobody who looks at it can make the node work.

#include "actors/shop/catalogue/contracts/picture.hpp"

#include <bitvelocity/toolkit/encoding.hpp>

#include "actors/catalogue_aggregates.hpp"
#include "actors/shop/catalogue/images/image.hpp"

namespace bv::catalogue::picture {
namespace {

using decision = result<std::vector<event>>;

constexpr std::uint64_t pixels_max = 16'000'000;

bool is_there(const state& now) { return now.width > 0 && !now.removed; }

decision on(const state& now, const describe& wish) {
  if (!is_there(now)) return unknown("picture_unknown", "there is no such picture");
  if (wish.text == now.text) return std::vector<event>{};
  return std::vector<event>{described{wish.text}};
}

decision on(const state& now, const upload& wish) {
  auto digest = to_hex(hash128(wish.content));
  if (is_there(now) && digest == now.digest) return on(now, describe{wish.text});
  BV_ASSIGN(const auto whole, read_image(wish.content, pixels_max));
  BV_ASSIGN(auto sizes, sizes_of(whole));
  return std::vector<event>{uploaded{std::move(sizes), wish.text, std::move(digest)}};
}

decision on(const state& now, const remove&) {
  return is_there(now) ? std::vector<event>{removed{}} : std::vector<event>{};
}

void apply(state& now, const uploaded& fact) {
  if (!fact.sizes.empty()) now = {fact.sizes.back().width, fact.sizes.back().height, fact.text, fact.digest, false};
}
void apply(state& now, const described& fact) { now.text = fact.text; }
void apply(state& now, const removed&) { now.removed = true; }

}  // namespace

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context&) {
  return std::visit([&](const auto& one) { return on(now, one); }, asked);
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& one) { apply(now, one); }, happened);
}

}  // namespace bv::catalogue::picture

std::unique_ptr<bv::runtime::aggregate_type> bv::catalogue::make_picture() {
  return std::make_unique<runtime::typed_aggregate<picture::contract>>();
}
