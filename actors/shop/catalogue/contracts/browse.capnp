# The catalogue as its pages need it: a search with facets, a product with its variants, and for staff all entries.
@0xb1e7c0a1d5f0ca05;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;
using Product = import "/actors/shop/commerce/contracts/product.capnp";
using ShownPicture = import "/actors/shop/catalogue/contracts/picture_view.capnp".ShownPicture;

$Cxx.namespace("bv::catalogue::browse::wire");

struct Article $Bv.doc("A product in the requested currency and language.") {
  id @0 :Text $Bv.refers("product");
  sku @1 :Text;
  name @2 :Text;
  description @3 :Text;
  category @4 :Text;
  price @5 :Money $Bv.doc("The current price; during a sale, the sale price.");
  regularPrice @6 :Money $Bv.optional $Bv.doc("The regular price during a sale; otherwise the compare-at price, if it is higher.");
  until @7 :Int64 $Bv.instant $Bv.doc("When that sale ends.");
  inStock @8 :Bool;
  family @9 :Text $Bv.optional;
  options @10 :List(Product.Option);
  attributes @11 :List(Product.Attribute);
  pictures @12 :List(ShownPicture) $Bv.doc("In a search, the first one only.");
  availableSku @13 :Text $Bv.optional $Bv.doc("In a search, if this variant is sold out: a matching variant that is in stock.");
}

enum SearchSort {
  name @0;
  price @1;
  createdAt @2;
}

enum SearchOrder {
  asc @0;
  desc @1;
}

struct SearchCatalogue $Bv.doc("Published products, each family once, with categories and facets to narrow them by.")
    $Bv.rejects([.cursorInvalid, .filterInvalid])
    $Bv.route(method = "GET", path = "/api/catalog/search") $Bv.scope("product:read") $Bv.answers("SearchPage") {
  text @0 :Text $Bv.optional $Bv.maxLength(200) $Bv.doc("Words or word prefixes to match in the name, description or SKU, in any language.");
  category @1 :Text $Bv.optional $Bv.maxLength(200) $Bv.doc("Only this category and its subcategories.");
  filter @2 :List(Text) $Bv.optional $Bv.maxLength(40) $Bv.example("[\"colour:blue\", \"litres:1..2.5\"]")
      $Bv.doc("Option and attribute filters: NAME:VALUE or NAME:FROM..TO. Filters with the same name are combined with OR.");
  minPrice @3 :Int64 $Bv.min(0) $Bv.doc("Minimum current price, in minor units, inclusive.");
  maxPrice @4 :Int64 $Bv.min(0) $Bv.doc("Maximum current price, in minor units, inclusive; 0 for no limit.");
  currency @5 :Text $Bv.optional $Bv.maxLength(3) $Bv.pattern("[A-Z]{3}") $Bv.example("\"USD\"")
      $Bv.doc("Only products priced in this currency. If absent, each product's main price is used.");
  language @6 :Text $Bv.optional $Bv.maxLength(35) $Bv.example("\"de-AT\"");
  sort @7 :SearchSort = name;
  order @8 :SearchOrder = asc;
  limit @9 :UInt32 = 20 $Bv.max(100) $Bv.doc("Page size; 0 returns only categories and facets.");
  cursor @10 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page, with the same sort and order.");
}

struct CategoryCount {
  path @0 :Text $Bv.doc("Full path, such as Kitchen > Mugs.");
  name @1 :Text $Bv.doc("Last part of the path, such as Mugs.");
  depth @2 :UInt32 $Bv.doc("0 for a top-level category.");
  count @3 :UInt32 $Bv.doc("Number of products, including subcategories.");
}

struct FacetValue {
  value @0 :Text;
  count @1 :UInt32;
}

struct Span {
  min @0 :Text;
  max @1 :Text;
}

struct Facet $Bv.doc("An option or attribute. Its counts ignore its own filter.") {
  name @0 :Text;
  type @1 :Product.AttributeType;
  values @2 :List(FacetValue) $Bv.doc("The 50 most frequent values; empty for a numeric facet.");
  span @3 :Span $Bv.optional $Bv.doc("The range of a numeric facet.");
}

struct SearchPage {
  items @0 :List(Article) $Bv.doc("The first matching variant of each family. Of variants that sort equally, one in stock is preferred.");
  total @1 :UInt32;
  categories @2 :List(CategoryCount) $Bv.doc("The category tree, parents first, ignoring the category filter. Limited to the 500 highest categories.");
  facets @3 :List(Facet) $Bv.doc("The 30 most common facets.");
  lowestPrice @4 :Int64 $Bv.doc("In minor units, ignoring the price filter.");
  highestPrice @5 :Int64;
  nextCursor @6 :Text $Bv.optional $Bv.doc("Absent on the last page.");
  lag @7 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct GetArticle $Bv.doc("A published product with all variants of its family.") $Bv.rejects([.productUnknown])
    $Bv.route(method = "GET", path = "/api/catalog/articles/{sku}") $Bv.scope("product:read") $Bv.answers("ArticlePage") {
  sku @0 :Text $Bv.minLength(1) $Bv.maxLength(64) $Bv.pattern("[A-Za-z0-9._-]+") $Bv.example("\"MUG-1\"");
  currency @1 :Text $Bv.optional $Bv.maxLength(3) $Bv.pattern("[A-Z]{3}") $Bv.example("\"USD\"");
  language @2 :Text $Bv.optional $Bv.maxLength(35) $Bv.example("\"de-AT\"");
}

struct ArticlePage {
  article @0 :Article;
  variants @1 :List(Article) $Bv.doc("Up to 250 variants by SKU, including this one. Each has one picture and no description or attributes.");
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct ListEntries $Bv.doc("All products, including drafts, in the import format.") $Bv.rejects([.cursorInvalid])
    $Bv.route(method = "GET", path = "/api/catalog/entries") $Bv.scope("catalogue:read") $Bv.answers("EntryPage") {
  unpublishedOnly @0 :Bool;
  limit @1 :UInt32 = 50 $Bv.min(1) $Bv.max(500);
  cursor @2 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page.");
}

struct ListedEntry {
  id @0 :Text $Bv.refers("product");
  published @1 :Bool;
  entry @2 :Product.Entry $Bv.doc("Its initialStock is the available stock.");
}

struct EntryPage {
  items @0 :List(ListedEntry);
  nextCursor @1 :Text $Bv.optional $Bv.doc("Absent on the last page. A short page is not necessarily the last.");
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor was not returned by this list.");
const filterInvalid :Bv.Rejection = (code = "filter_invalid", why = "A filter is not written as NAME:VALUE.");
const productUnknown :Bv.Rejection = (code = "product_unknown", why = "The product is not published, or has no price in this currency.");
