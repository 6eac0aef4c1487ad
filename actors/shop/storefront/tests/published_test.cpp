// covers: actors/shop/storefront/domain.cpp
#include "actors/shop/storefront/views/published.hpp"

#include "actors/shop/storefront/contracts/bv_storefront.hpp"
#include "actors/shop/storefront/contracts/bv_storefront_view.hpp"
#include "tests/sagas/hand_run_node.hpp"

namespace bv::storefront {

bv::domain domain();

namespace {

TEST_CASE("storefront view: it lists the published pages in a fixed order and returns their texts") {
  using namespace bv_storefront_view;
  using bv_storefront::page_kind;
  test::hand_run_node node({domain()});
  const auto set_page = [&](page_kind kind, const std::string& text) {
    node.tell<bv_storefront::contract>("main", bv_storefront::legal_page{kind, text});
  };
  const auto frame = [&] { return node.answer<bv_storefront_frame>(get_bv_storefront_frame{}); };
  CHECK(frame().pages.empty());

  set_page(page_kind::contact, "Marktgasse 1");
  set_page(page_kind::privacy, "Draft");
  set_page(page_kind::terms, "First");
  set_page(page_kind::terms, "Second");
  set_page(page_kind::privacy, "");
  node.tell<bv_storefront::contract>("main", bv_storefront::appearance{"Tea", "", "", "", ""});
  CHECK(frame().pages == std::vector{page_kind::terms, page_kind::contact});
  CHECK(frame().appearance.headline == "Tea");
  CHECK(node.answer<bv_legal_text>(get_bv_legal_text{page_kind::terms}).text == "Second");
  CHECK(node.answer<bv_legal_text>(get_bv_legal_text{page_kind::privacy}).text.empty());
}

}  // namespace
}  // namespace bv::storefront
