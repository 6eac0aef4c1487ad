# The import of one file of products, CSV or NDJSON. The file comes in chunks, as it is on the disk; who was interrupted reads
# `receivedBytes` and goes on there.
@0xb1e7c0a1d5f0ca03;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Entry = import "/actors/shop/commerce/contracts/product.capnp".Entry;

$Cxx.namespace("bv::catalogue::product_import::wire");
$Bv.aggregate(name = "product_import", domain = "catalogue");

enum Format {
  csv @0;
  ndjson @1;
}

enum Status {
  none @0;
  receiving @1;
  entering @2;   # the file is read, and its last products are on their way
  done @3;
}

struct Heading {
  heading @0 :Text $Bv.minLength(1) $Bv.maxLength(200) $Bv.example("\"Artikelnummer\"") $Bv.doc("The heading as written in the file.");
  column @1 :Text $Bv.maxLength(60) $Bv.example("\"sku\"") $Bv.doc("The column that the heading maps to; empty to ignore it.");
}

struct Begin {
  sizeBytes @0 :UInt64 $Bv.min(1) $Bv.max(1000000000) $Bv.example("54");
  format @1 :Format;
  dryRun @2 :Bool $Bv.doc("Validates each line without changing any product.");
  locale @3 :Text $Bv.optional $Bv.maxLength(12) $Bv.pattern("[a-z]{2,3}([-_][A-Z]{2})?") $Bv.example("\"en-US\"")
      $Bv.doc("Locale of the spreadsheet. Determines how 1.234 and 01/02/2027 are parsed, and the encoding of a non-Unicode file.");
  encoding @4 :Text $Bv.optional $Bv.maxLength(40) $Bv.pattern("[A-Za-z0-9_-]+") $Bv.example("\"utf-8\"");
  currency @5 :Text $Bv.optional $Bv.maxLength(3) $Bv.pattern("[A-Z]{3}") $Bv.example("\"USD\"") $Bv.doc("Currency for lines that do not specify one.");
  timeZone @6 :Text $Bv.optional $Bv.maxLength(40) $Bv.example("\"Europe/Berlin\"") $Bv.doc("Time zone for dates without an offset.");
  headings @7 :List(Heading) $Bv.optional $Bv.maxLength(300) $Bv.doc("Maps non-standard headings in the file to columns. Without any, Shopify and WooCommerce exports are detected.");
  pictures @8 :Bool $Bv.doc("Gives products the pictures that a Shopify or WooCommerce export links to. Fetch them with DownloadImportPicture.");
  stock @9 :Bool $Bv.example("false") $Bv.doc("The import sets the available units of existing products, and changes nothing else. Only beginStock starts one.");
}

struct BeginStock { file @0 :Begin; }

struct Tally {
  code @0 :Text;
  count @1 :UInt32;
}

struct Counts {
  created @0 :UInt32;
  changed @1 :UInt32;
  unchanged @2 :UInt32;
  faulty @3 :UInt32;
  adjustments @4 :List(Tally) $Bv.optional $Bv.doc("The number of adjustments of each kind, by code.");
  counted @5 :UInt32 $Bv.doc("In a stock import: the products whose stock changed.");
}

struct PictureLink {
  id @0 :Text $Bv.doc("Derived from the URL.");
  url @1 :Text;
  text @2 :Text $Bv.doc("Alternative text for screen readers.");
  line @3 :UInt32;
}

enum Visibility {
  unstated @0;
  published @1;
  draft @2;
}

struct Parent $Bv.doc("The values that the variants of an exported product inherit. Absent values are not in the file.") {
  key @0 :Text $Bv.doc("Hash of the text that variants refer to it by.");
  family @1 :Text $Bv.optional;
  name @2 :Text $Bv.optional;
  description @3 :Text $Bv.optional;
  category @4 :Text $Bv.optional;
  visibility @5 :Visibility;
  optionNames @6 :List(Text);
  pictures @7 :List(PictureLink);
  taxClass @8 :Text $Bv.optional;
  weightGrams @9 :UInt32;
  sharedStock @10 :Text $Bv.doc("The count of a stock that all variants share; empty if there is none.");
  backorders @11 :Bool;
}

struct PendingRow {
  line @0 :UInt32;
  cells @1 :List(Text);
}

struct Place $Bv.doc("Parser state between two chunks.") {
  encoding @0 :Text $Bv.doc("Empty while the input is all ASCII.");
  undecoded @1 :Data $Bv.doc("Bytes of an incomplete character.");
  unread @2 :Data $Bv.doc("An incomplete line, as UTF-8.");
  linesRead @3 :UInt32;
  separator @4 :Text $Bv.doc("Empty until the header is found.");
  headings @5 :List(Text);
  source @6 :Text $Bv.doc("Shopify, Shopify inventory or WooCommerce; empty for the native columns.");
  assumedCurrency @7 :Text $Bv.doc("The currency of an export for which none was given.");
  ignoredColumns @8 :List(UInt32) $Bv.doc("Columns that have been reported as ignored.");
  product @9 :Parent $Bv.optional $Bv.doc("The Shopify product whose rows are being read.");
  pendingRows @10 :List(PendingRow) $Bv.doc("The first rows of a Shopify product that may continue in the next chunk.");
}

struct State $Bv.doc("The current state of the import.")
    $Bv.route(method = "GET", path = "/api/catalog/imports/{id}") $Bv.scope("catalogue:read")
    $Bv.grants(role = "staff", scopes = ["catalogue:read", "product:write"]) {
  status @0 :Status;
  file @1 :Begin;
  receivedBytes @2 :UInt64 $Bv.doc("The offset of the next chunk.");
  counts @3 :Counts $Bv.doc("Line counts by validation result at the time of reading.");
  place @4 :Place $Bv.internal;
  skus @5 :List(UInt64) $Bv.internal $Bv.doc("Sorted hashes of the SKUs read so far.");
  openBatches @6 :List(UInt32) $Bv.internal $Bv.doc("Unfinished batches, identified by their first line.");
  source @7 :Text $Bv.optional $Bv.doc("Shopify or WooCommerce, if the file is such an export.");
  parents @8 :List(Parent) $Bv.key("key") $Bv.internal $Bv.doc("The variable WooCommerce products read so far.");
  parentsSizeBytes @9 :UInt64 $Bv.internal;
}

struct Append {
  offset @0 :UInt64 $Bv.max(1000000000);
  content @1 :Data $Bv.minLength(1) $Bv.maxLength(65536) $Bv.doc("At most 2,000 lines. A chunk may end at any byte.")
      $Bv.example("\"c2t1LG5hbWUsY2F0ZWdvcnkscHJpY2UKVEVBUE9ULTIsVGVhcG90LGtpdGNoZW4sMTIuNTAK\"");
}

struct Settle {
  firstLine @0 :UInt32;
  lastLine @1 :UInt32;
  refusal @2 :Text $Bv.maxLength(100) $Bv.doc("The error code if a product rejected its entry; otherwise empty.");
}

const importExists :Bv.Rejection = (code = "import_exists", why = "An import with this ID has a different file or different settings.");
const importUnknown :Bv.Rejection = (code = "import_unknown", why = "There is no such import.");
const settingInvalid :Bv.Rejection = (code = "setting_invalid", why = "There is no such locale, encoding, currency, time zone or column.");
const offsetWrong :Bv.Rejection = (code = "offset_wrong", why = "The chunk does not begin at receivedBytes, or goes beyond the end.");
const chunkTooLarge :Bv.Rejection = (code = "chunk_too_large", why = "The chunk has too many lines.");
const importBusy :Bv.Rejection = (code = "import_busy", why = "Too many products are still being imported. Retry the chunk shortly.");
const fileUnreadable :Bv.Rejection = (code = "file_unreadable", why = "The rest of the file cannot be parsed. Check its encoding, header and quotes.");

struct Command {
  union {
    begin @0 :Begin $Bv.scope("product:write") $Bv.doc("Starts the import of a file. Idempotent.")
        $Bv.rejects([.importExists, .settingInvalid])
        $Bv.route(method = "PUT", path = "/api/catalog/imports/{id}");
    append @1 :Append $Bv.scope("product:write")
        $Bv.doc("Uploads the next chunk. Valid lines are imported and invalid lines are listed. A repeated chunk has no effect.")
        $Bv.rejects([.importUnknown, .offsetWrong, .chunkTooLarge, .importBusy, .fileUnreadable])
        $Bv.route(method = "POST", path = "/api/catalog/imports/{id}/chunks");
    settle @2 :Settle $Bv.internal $Bv.doc("Sent by a batch's saga when all its products have responded.");
    beginStock @3 :BeginStock $Bv.scope("inventory:write")
        $Bv.doc("As begin, for a file that sets the available units of existing products.")
        $Bv.rejects([.importExists, .settingInvalid])
        $Bv.route(method = "PUT", path = "/api/catalog/stock-imports/{id}", location = "/api/catalog/imports/{id}");
  }
}

struct Fault {
  line @0 :UInt32 $Bv.doc("Line number in the file, from 1.");
  sku @1 :Text;
  column @2 :Text $Bv.doc("The column heading; empty if the error concerns the whole line.");
  code @3 :Text;
  message @4 :Text;
}

struct Line {
  productId @0 :Text;
  entry @1 :Entry;
  descriptionOf @2 :UInt32 $Bv.doc("The position in the batch, from 1, of the line whose description applies; 0 for its own.");
}

struct Begun { file @0 :Begin; }
struct ChunkRead {
  receivedBytes @0 :UInt64;
  counts @1 :Counts $Bv.doc("Line counts for the file so far.");
  faults @2 :List(Fault);
  place @3 :Place;
  skus @4 :List(UInt64) $Bv.doc("Sorted hashes of the SKUs in the chunk.");
  adjustments @5 :List(Fault) $Bv.doc("Values that were changed or left out.");
  parents @6 :List(Parent);
  pictures @7 :List(PictureLink);
}
struct BatchMade $Bv.doc("A batch of valid lines to import. Starts the import saga.") {
  importId @0 :Text;
  firstLine @1 :UInt32;
  lastLine @2 :UInt32;
  lines @3 :List(Line);
  stock @4 :Bool;
}
struct BatchSettled {
  firstLine @0 :UInt32;
  fault @1 :Fault $Bv.optional;
}
struct Finished { counts @0 :Counts; }

struct Event {
  union {
    begun @0 :Begun;
    chunkRead @1 :ChunkRead;
    batchMade @2 :BatchMade;
    batchSettled @3 :BatchSettled;
    finished @4 :Finished;
  }
}
