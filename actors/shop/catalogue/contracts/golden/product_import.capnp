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
  heading @0 :Text $Bv.minLength(1) $Bv.maxLength(200) $Bv.example("\"Artikelnummer\"") $Bv.doc("As the file has it.");
  column @1 :Text $Bv.maxLength(60) $Bv.example("\"sku\"") $Bv.doc("What it stands for. Empty: it is passed over.");
}

struct Begin {
  sizeBytes @0 :UInt64 $Bv.min(1) $Bv.max(1000000000) $Bv.example("54");
  format @1 :Format;
  dryRun @2 :Bool $Bv.doc("Judges each line, and changes no product.");
  locale @3 :Text $Bv.optional $Bv.maxLength(12) $Bv.pattern("[a-z]{2,3}([-_][A-Z]{2})?") $Bv.example("\"en-US\"")
      $Bv.doc("Of the spreadsheet: says what 1.234 and 01/02/2027 mean, and how a file is encoded that is no Unicode.");
  encoding @4 :Text $Bv.optional $Bv.maxLength(40) $Bv.pattern("[A-Za-z0-9_-]+") $Bv.example("\"utf-8\"");
  currency @5 :Text $Bv.optional $Bv.maxLength(3) $Bv.pattern("[A-Z]{3}") $Bv.example("\"USD\"") $Bv.doc("Of prices in lines that name none.");
  timeZone @6 :Text $Bv.optional $Bv.maxLength(40) $Bv.example("\"Europe/Berlin\"") $Bv.doc("Of dates that have no offset.");
  headings @7 :List(Heading) $Bv.optional $Bv.maxLength(300) $Bv.doc("For those of the file that are not named as our columns.");
}

struct Counts {
  created @0 :UInt32;
  changed @1 :UInt32;
  unchanged @2 :UInt32;
  faulty @3 :UInt32;
}

struct Place $Bv.doc("Where reading stands between two chunks.") {
  encoding @0 :Text $Bv.doc("Empty while all was ASCII.");
  undecoded @1 :Data $Bv.doc("The beginning of a character.");
  unread @2 :Data $Bv.doc("The beginning of a line, as UTF-8.");
  linesRead @3 :UInt32;
  separator @4 :Text $Bv.doc("Empty until the header is found.");
  headings @5 :List(Text);
}

struct State $Bv.doc("The import as it stands.")
    $Bv.route(method = "GET", path = "/api/catalog/imports/{id}") $Bv.scope("catalogue:read")
    $Bv.grants(role = "staff", scopes = ["catalogue:read", "product:write"]) {
  status @0 :Status;
  file @1 :Begin;
  receivedBytes @2 :UInt64 $Bv.doc("The offset of the next chunk.");
  counts @3 :Counts $Bv.doc("Of lines, as they were judged when they were read.");
  place @4 :Place $Bv.internal;
  skus @5 :List(UInt64) $Bv.internal $Bv.doc("Hashes of those that were read, sorted.");
  openBatches @6 :List(UInt32) $Bv.internal $Bv.doc("By their first line.");
}

struct Append {
  offset @0 :UInt64 $Bv.max(1000000000);
  content @1 :Data $Bv.minLength(1) $Bv.maxLength(65536) $Bv.doc("It may end anywhere, and has 2,000 lines at most.")
      $Bv.example("\"c2t1LG5hbWUsY2F0ZWdvcnkscHJpY2UKVEVBUE9ULTIsVGVhcG90LGtpdGNoZW4sMTIuNTAK\"");
}

struct Settle {
  firstLine @0 :UInt32;
  lastLine @1 :UInt32;
  refusal @2 :Text $Bv.maxLength(100) $Bv.doc("The code with which a product has refused its entry; empty if none has.");
}

const importExists :Bv.Rejection = (code = "import_exists", why = "This id is the import of another file, or with other settings.");
const importUnknown :Bv.Rejection = (code = "import_unknown", why = "There is no such import.");
const settingInvalid :Bv.Rejection = (code = "setting_invalid", why = "There is no such locale, encoding, currency, time zone or column.");
const offsetWrong :Bv.Rejection = (code = "offset_wrong", why = "The chunk does not begin at receivedBytes, or goes beyond the end.");
const chunkTooLarge :Bv.Rejection = (code = "chunk_too_large", why = "The chunk has too many lines.");
const importBusy :Bv.Rejection = (code = "import_busy", why = "Many products are on their way: send the chunk again in a moment.");
const fileUnreadable :Bv.Rejection = (code = "file_unreadable", why = "The file can't be read from here on: its encoding, its header or its quotes.");

struct Command {
  union {
    begin @0 :Begin $Bv.scope("product:write") $Bv.doc("Says what file will come. The same again is without effect.")
        $Bv.rejects([.importExists, .settingInvalid])
        $Bv.route(method = "PUT", path = "/api/catalog/imports/{id}");
    append @1 :Append $Bv.scope("product:write")
        $Bv.doc("The next chunk of the file: its good lines are entered, its faulty ones listed. One that was received is without effect.")
        $Bv.rejects([.importUnknown, .offsetWrong, .chunkTooLarge, .importBusy, .fileUnreadable])
        $Bv.route(method = "POST", path = "/api/catalog/imports/{id}/chunks");
    settle @2 :Settle $Bv.internal $Bv.doc("Sent by the saga of a batch when all its products have answered.");
  }
}

struct Fault {
  line @0 :UInt32 $Bv.doc("Of the file, from 1.");
  sku @1 :Text;
  column @2 :Text $Bv.doc("Its heading; empty if it is the line as a whole.");
  code @3 :Text;
  message @4 :Text;
}

struct Line {
  productId @0 :Text;
  entry @1 :Entry;
}

struct Begun { file @0 :Begin; }
struct ChunkRead {
  receivedBytes @0 :UInt64;
  counts @1 :Counts $Bv.doc("Of the file so far.");
  faults @2 :List(Fault);
  place @3 :Place;
  skus @4 :List(UInt64) $Bv.doc("Hashes of those of the chunk, sorted.");
}
struct BatchMade $Bv.doc("Good lines, to be entered. The saga begins with it.") {
  importId @0 :Text;
  firstLine @1 :UInt32;
  lastLine @2 :UInt32;
  lines @3 :List(Line);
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
