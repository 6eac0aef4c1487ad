# The catalogue as its pages need it: a search with facets, a product with its variants, and for staff all entries.
@0xb1e7c0a1d5f0ca05;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;
using Product = import "/actors/shop/commerce/contracts/product.capnp";
using ShownPicture = import "/actors/shop/catalogue/contracts/picture_view.capnp".ShownPicture;

$Cxx.namespace("bv::catalogue::browse::wire");

struct Article $Bv.doc("A product in the currency and language that were asked for.") {
  id @0 :Text $Bv.refers("product");
  sku @1 :Text;
  name @2 :Text;
  description @3 :Text;
  category @4 :Text;
  price @5 :Money $Bv.doc("During a sale, the sale's.");
  regularPrice @6 :Money $Bv.optional $Bv.doc("During a sale: what it costs otherwise.");
  until @7 :Int64 $Bv.instant $Bv.doc("When that sale ends.");
  inStock @8 :Bool;
  family @9 :Text $Bv.optional;
  options @10 :List(Product.Option);
  attributes @11 :List(Product.Attribute);
  pictures @12 :List(ShownPicture) $Bv.doc("In a search, the first one only.");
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
  text @0 :Text $Bv.optional $Bv.maxLength(200) $Bv.doc("Words that the name, description or SKU must have or begin words of, in any language.");
  category @1 :Text $Bv.optional $Bv.maxLength(200) $Bv.doc("With all that are below it.");
  filter @2 :List(Text) $Bv.optional $Bv.maxLength(40) $Bv.example("[\"colour:blue\", \"litres:1..2.5\"]")
      $Bv.doc("NAME:VALUE or NAME:FROM..TO, of options and attributes. Of one name any must hold.");
  minPrice @3 :Int64 $Bv.min(0) $Bv.doc("Of the regular price, in minor units, inclusive.");
  maxPrice @4 :Int64 $Bv.min(0) $Bv.doc("Likewise; 0 for no upper end.");
  currency @5 :Text $Bv.optional $Bv.maxLength(3) $Bv.pattern("[A-Z]{3}") $Bv.example("\"USD\"")
      $Bv.doc("Only what has a price in it. Absent: each product's main price.");
  language @6 :Text $Bv.optional $Bv.maxLength(35) $Bv.example("\"de-AT\"");
  sort @7 :SearchSort = name;
  order @8 :SearchOrder = asc;
  limit @9 :UInt32 = 20 $Bv.max(100) $Bv.doc("0: categories and facets alone.");
  cursor @10 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor of the page before, with the same sort and order.");
}

struct CategoryCount {
  path @0 :Text $Bv.doc("Kitchen > Mugs");
  name @1 :Text $Bv.doc("Mugs");
  depth @2 :UInt32 $Bv.doc("0 at the top.");
  count @3 :UInt32 $Bv.doc("With those below it.");
}

struct FacetValue {
  value @0 :Text;
  count @1 :UInt32;
}

struct Span {
  min @0 :Text;
  max @1 :Text;
}

struct Facet $Bv.doc("An option or attribute. Its own filter does not narrow what it counts.") {
  name @0 :Text;
  type @1 :Product.AttributeType;
  values @2 :List(FacetValue) $Bv.doc("The 50 most frequent; none of numbers.");
  span @3 :Span $Bv.optional $Bv.doc("Of numbers.");
}

struct SearchPage {
  items @0 :List(Article) $Bv.doc("Of a family, the variant that fits and comes first.");
  total @1 :UInt32;
  categories @2 :List(CategoryCount) $Bv.doc("The tree, each before those below it, as if no category was asked for. Of more than 500 the upper ones.");
  facets @3 :List(Facet) $Bv.doc("The 30 that most products have.");
  lowestPrice @4 :Int64 $Bv.doc("In minor units, as if no price was asked for.");
  highestPrice @5 :Int64;
  nextCursor @6 :Text $Bv.optional $Bv.doc("Absent on the last page.");
  lag @7 :UInt64 $Bv.doc("Events that the view is behind.");
}

struct GetArticle $Bv.doc("A published product with all variants of its family.") $Bv.rejects([.productUnknown])
    $Bv.route(method = "GET", path = "/api/catalog/articles/{sku}") $Bv.scope("product:read") $Bv.answers("ArticlePage") {
  sku @0 :Text $Bv.minLength(1) $Bv.maxLength(64) $Bv.pattern("[A-Za-z0-9._-]+") $Bv.example("\"MUG-1\"");
  currency @1 :Text $Bv.optional $Bv.maxLength(3) $Bv.pattern("[A-Z]{3}") $Bv.example("\"USD\"");
  language @2 :Text $Bv.optional $Bv.maxLength(35) $Bv.example("\"de-AT\"");
}

struct ArticlePage {
  article @0 :Article;
  variants @1 :List(Article) $Bv.doc("By SKU, itself too; 250 at most, without descriptions and attributes, with one picture.");
  lag @2 :UInt64 $Bv.doc("Events that the view is behind.");
}

struct ListEntries $Bv.doc("All products, drafts too, as an import takes them.") $Bv.rejects([.cursorInvalid])
    $Bv.route(method = "GET", path = "/api/catalog/entries") $Bv.scope("catalogue:read") $Bv.answers("EntryPage") {
  unpublishedOnly @0 :Bool;
  limit @1 :UInt32 = 50 $Bv.min(1) $Bv.max(500);
  cursor @2 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor of the page before.");
}

struct ListedEntry {
  id @0 :Text $Bv.refers("product");
  published @1 :Bool;
  entry @2 :Product.Entry $Bv.doc("Its initialStock is what is available.");
}

struct EntryPage {
  items @0 :List(ListedEntry);
  nextCursor @1 :Text $Bv.optional $Bv.doc("Absent on the last page. A page may be short and yet have one.");
  lag @2 :UInt64 $Bv.doc("Events that the view is behind.");
}

const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor is not one that this list has given.");
const filterInvalid :Bv.Rejection = (code = "filter_invalid", why = "A filter is not written as NAME:VALUE.");
const productUnknown :Bv.Rejection = (code = "product_unknown", why = "No such product is published, or not in this currency.");
