#include "protocols/s3/archive.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <limits>
#include <map>

#include "base/text/split.hpp"
#include "storage/backup/files.hpp"
#include "storage/backup/manifest.hpp"
#include "tests/protocols/s3/test_bucket.hpp"
#include "tests/storage/worlds.hpp"

namespace bv::s3 {
namespace {

constexpr std::uint64_t test_part_size_bytes = 10;
const std::string upload_time_text = "2026-11-21T08:00:00Z";

/// As much of S3 as an archive uses. Keys must need no escapes other than that of the slash.
struct memory_storage {
  std::map<std::string, std::string> objects;
  std::map<std::string, std::string> uploads;  ///< by key: the parts so far
  std::size_t requests = 0;
  std::size_t outage_from = std::numeric_limits<std::size_t>::max();  ///< this request and all later ones fail
  bool loses_only_response = false;                                   ///< the first of them takes effect
  std::function<void()> before_list = [] {};
  /// May respond instead of the storage.
  std::function<std::optional<http_client::answer>(const http_client::request&)> intercept = {};
  std::size_t downloaded_bytes = 0;  ///< of ranges

  result<http_client::answer> send(const http_client::request& request) {
    const auto number = requests++;
    if (const auto response = intercept ? intercept(request) : std::nullopt) return *response;
    if (number < outage_from) return respond(request);
    if (number == outage_from && loses_only_response) respond(request);
    return failure(error_kind::unavailable, "no_answer", "the connection was closed");
  }

  http_client::answer respond(const http_client::request& request) {
    auto target = request.target;
    for (auto at = target.find("%2F"); at != std::string::npos; at = target.find("%2F")) target.replace(at, 3, "/");
    const auto sections = split(target, '?');
    std::map<std::string, std::string> query;
    for (const auto& pair : split(sections.size() > 1 ? sections[1] : "", '&'))
      query[pair.substr(0, pair.find('='))] = pair.substr(pair.find('=') + 1);
    if (sections[0] == "/shop") return query.contains("uploads") ? list_uploads() : list(query);
    const auto key = sections[0].substr(std::string_view("/shop/").size());
    if (!query.empty()) return respond_to_upload(request, key, query.contains("uploads"));
    if (request.method == "PUT") objects[key] = request.json;
    if (request.method == "DELETE") objects.erase(key);
    if (request.method != "GET") return s3_response(200);
    if (!objects.contains(key)) return s3_error_response(404, "NoSuchKey");
    for (const auto& [name, value] : request.headers) {
      if (name != "range") continue;
      const auto first = std::stoull(value.substr(value.find('=') + 1));
      const auto last = std::stoull(value.substr(value.find('-') + 1));
      if (first >= objects[key].size()) return s3_error_response(416, "InvalidRange");
      auto piece = objects[key].substr(first, last - first + 1);
      downloaded_bytes += piece.size();
      return s3_response(206, std::move(piece));
    }
    return s3_response(200, objects[key]);
  }

  http_client::answer respond_to_upload(const http_client::request& request, const std::string& key, bool starts) {
    if (starts) {
      uploads[key].clear();
      return s3_response(200, "<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>");
    }
    if (!uploads.contains(key)) return s3_error_response(404, "NoSuchUpload");
    if (request.method == "PUT") {
      CHECK(request.json.size() <= test_part_size_bytes);
      uploads.at(key) += request.json;
      return s3_response(200);
    }
    if (request.method == "POST") objects[key] = uploads.at(key);
    uploads.erase(key);
    return s3_response(200, "<CompleteMultipartUploadResult/>");
  }

  http_client::answer list(const std::map<std::string, std::string>& query) {
    before_list();
    const auto& prefix = query.at("prefix");
    std::string page = "<ListBucketResult>";
    for (const auto& [key, content] : objects) {
      if (!key.starts_with(prefix)) continue;
      const auto slash = key.find('/', prefix.size());
      if (query.contains("delimiter") && slash != std::string::npos) {
        page.append("<CommonPrefixes><Prefix>").append(key, 0, slash + 1).append("</Prefix></CommonPrefixes>");
        continue;
      }
      page.append("<Contents><Key>").append(key).append("</Key><Size>").append(std::to_string(content.size()));
      page.append("</Size><LastModified>").append(upload_time_text).append("</LastModified></Contents>");
    }
    return s3_response(200, page + "</ListBucketResult>");
  }

  [[nodiscard]] http_client::answer list_uploads() const {
    std::string page = "<ListMultipartUploadsResult>";
    for (const auto& entry : uploads)
      page.append("<Upload><Key>").append(entry.first).append("</Key><UploadId>1</UploadId></Upload>");
    return s3_response(200, page + "</ListMultipartUploadsResult>");
  }
};

struct archive_fixture {
  archive_fixture() {
    REQUIRE(storage::make_folder(source).has_value());
    REQUIRE(storage::make_folder(source + "/log").has_value());
    storage::backup_manifest manifest;
    manifest.created_at = start;
    manifest.shards.resize(1);
    for (const auto& [name, content] : files) {
      REQUIRE(storage::write_file(source + "/" + name, content, nullptr).has_value());
      (name.starts_with("log/") ? manifest.files : manifest.beside).push_back({name, content.size(), hash128(content)});
    }
    REQUIRE(storage::write_file(source + "/manifest.json", storage::to_json(manifest), nullptr).has_value());
  }

  [[nodiscard]] std::string name_at(int second) const {
    return backup_name(start + std::chrono::seconds{second}, "0000abcd");
  }

  std::vector<std::string> complete_names() {
    const auto listed = backups.list().value();
    std::vector<std::string> names;
    for (const auto& backup : listed)
      if (backup.state == backup_state::complete) names.push_back(backup.name);
    return names;
  }

  void check_download(const std::string& name) {
    const storage::scratch_folder target;
    check_download(name, target.path + "/copy");
  }

  void check_download(const std::string& name, const std::string& target) {
    REQUIRE(backups.download(name, target, {}).has_value());
    for (const auto& entry : files)
      CHECK(storage::read_small_file(target + "/" + entry.first, 100).value() == entry.second);
    CHECK(storage::read_manifest(target).has_value());
  }

  /// Requests with that method for the manifest of that backup get the response.
  void reject_manifest(const std::string& method, const std::string& name, const http_client::answer& response) {
    server.intercept = [=](const http_client::request& request) {
      const bool matches = request.method == method && request.target.ends_with(name + "/manifest.json");
      return matches ? std::optional(response) : std::nullopt;
    };
  }

  const timestamp start = parse_rfc3339(upload_time_text).value();
  const std::map<std::string, std::string> files{{"contracts", "small"},
                                                 {"log/empty", ""},
                                                 {"log/exact", "exactly twenty bytes"},
                                                 {"log/large", "three parts and a shorter last one"},
                                                 {"log/one", "ten bytes."}};
  storage::scratch_folder folder;
  const std::string source = folder.path + "/source";
  memory_storage server;
  archive backups{test_bucket([this](const http_client::request& request) { return server.send(request); }), "prod",
                  test_part_size_bytes};
};

TEST_CASE("s3 archive: names sort by time") {
  const auto time = parse_rfc3339("2026-11-21T08:00:00.05Z").value();
  CHECK(backup_name(time, "0123abcd") == "20261121T080000.050Z-0123abcd");
  CHECK(backup_name(time, "ffffffff") < backup_name(time + std::chrono::milliseconds{1}, "00000000"));
  CHECK(is_backup_name(backup_name(time, "0123abcd")));
  CHECK_FALSE(is_backup_name("monday"));
}

TEST_CASE("s3 archive: files of any size are downloaded as they were uploaded") {
  archive_fixture f;
  CHECK_FALSE(f.backups.newest(f.start).value().has_value());
  CHECK(f.backups.upload(f.source, f.name_at(0), {}).value().size_bytes == 69);
  CHECK(f.backups.newest(f.start).value().value().name == f.name_at(0));
  CHECK(f.server.uploads.empty());
  f.check_download(f.name_at(0));
}

TEST_CASE("s3 archive: an upload that is interrupted at any request is whole or is not listed as complete") {
  for (const bool loses_only_response : {false, true}) {
    bool finished = false;
    for (std::size_t request = 0; !finished; ++request) {
      CAPTURE(request);
      REQUIRE(request < 100);
      archive_fixture f;
      f.server.outage_from = request;
      f.server.loses_only_response = loses_only_response;
      finished = f.backups.upload(f.source, f.name_at(0), {}).has_value();
      f.server.outage_from = std::numeric_limits<std::size_t>::max();
      const bool is_listed = !f.complete_names().empty();
      if (finished || !loses_only_response) CHECK(is_listed == finished);
      CHECK(f.backups.newest(f.start).value().has_value() == is_listed);
      if (is_listed)
        f.check_download(f.name_at(0));
      else
        CHECK(f.backups.download(f.name_at(0), f.folder.path + "/copy", {}).error().code == "not_a_backup");
    }
  }
}

TEST_CASE("s3 archive: a deletion that is interrupted at any request leaves no complete backup without its files") {
  bool finished = false;
  for (std::size_t request = 0; !finished; ++request) {
    CAPTURE(request);
    REQUIRE(request < 100);
    archive_fixture f;
    for (const int second : {0, 1}) REQUIRE(f.backups.upload(f.source, f.name_at(second), {}).has_value());
    f.server.outage_from = f.server.requests + request;
    finished = f.backups.prune({.keep = 1}, f.start).has_value();
    f.server.outage_from = std::numeric_limits<std::size_t>::max();
    const auto names = f.complete_names();
    REQUIRE_FALSE(names.empty());
    CHECK(names.back() == f.name_at(1));
    if (finished) CHECK(names.size() == 1);
    for (const auto& name : names) f.check_download(name);
  }
}

TEST_CASE("s3 archive: a file that is damaged or lost during the upload fails it, and nothing stays") {
  archive_fixture f;
  SUBCASE("on the disk") { std::ofstream(f.source + "/log/large") << "THREE parts and a shorter last one"; }
  SUBCASE("in the bucket") {
    f.server.before_list = [&] { f.server.objects.erase("prod/" + f.name_at(0) + "/log/one"); };
  }
  CHECK(f.backups.upload(f.source, f.name_at(0), {}).error().code == "backup_damaged");
  CHECK(f.server.objects.empty());
  CHECK(f.server.uploads.empty());
}

TEST_CASE("s3 archive: a backup that is dated in the future is reported instead of hiding later ones") {
  archive_fixture f;
  REQUIRE(f.backups.upload(f.source, f.name_at(0), {}).has_value());
  CHECK(f.backups.newest(f.start - std::chrono::minutes{59}).has_value());
  CHECK(f.backups.newest(f.start - std::chrono::minutes{61}).error().code == "backup_in_future");
  f.check_download(f.name_at(0));
}

TEST_CASE("s3 archive: a missing, truncated or altered object or a damaged manifest fails the download") {
  archive_fixture f;
  REQUIRE(f.backups.upload(f.source, f.name_at(0), {}).has_value());
  const auto prefix = "prod/" + f.name_at(0);
  SUBCASE("missing") { f.server.objects.erase(prefix + "/log/large"); }
  SUBCASE("truncated within a piece") { f.server.objects[prefix + "/log/large"].resize(15); }
  SUBCASE("truncated between pieces") { f.server.objects[prefix + "/log/large"].resize(20); }
  SUBCASE("altered") { f.server.objects[prefix + "/log/large"][3] = '!'; }
  SUBCASE("manifest") {
    f.server.objects[prefix + "/manifest.json"].resize(20);
    CHECK(f.backups.newest(f.start).value().value().state == backup_state::unreadable);
  }
  CHECK(f.backups.download(f.name_at(0), f.folder.path + "/copy", {}).error().code == "backup_damaged");
}

TEST_CASE("s3 archive: remains of uploads are deleted after a day, and other objects never") {
  archive_fixture f;
  f.server.objects["prod/" + f.name_at(0) + "/log/one"] = "abandoned";
  f.server.uploads["prod/" + f.name_at(0) + "/log/large"] = "abandoned";
  for (const auto* key : {"prod/notes.txt", "prod/monday/log/one"}) f.server.objects[key] = "foreign";
  f.server.objects["production/" + f.name_at(0) + "/log/one"] = "foreign";
  f.server.uploads["prod/video"] = "foreign";
  const auto next_day = f.start + upload_abandoned_after + std::chrono::seconds{1};

  REQUIRE(f.backups.prune({}, f.start + std::chrono::hours{23}).has_value());
  REQUIRE(f.backups.prune({.keep = 0}, next_day).has_value());
  CHECK(f.server.objects.size() == 4);
  CHECK(f.server.uploads.size() == 2);

  REQUIRE(f.backups.prune({}, next_day).has_value());
  CHECK(f.server.objects.size() == 3);
  CHECK(f.server.uploads.size() == 1);
  for (const auto* stored : {&f.server.objects, &f.server.uploads})
    for (const auto& entry : *stored) CHECK(entry.second == "foreign");
}

TEST_CASE("s3 archive: a download that is interrupted at any request resumes, and transfers each byte once") {
  bool finished = false;
  for (std::size_t request = 0; !finished; ++request) {
    CAPTURE(request);
    REQUIRE(request < 100);
    archive_fixture f;
    const auto size_bytes = f.backups.upload(f.source, f.name_at(0), {}).value().size_bytes;
    const auto copy = f.folder.path + "/copy";
    f.server.outage_from = f.server.requests + request;
    finished = f.backups.download(f.name_at(0), copy, {}).has_value();
    CHECK(storage::read_manifest(copy).has_value() == finished);
    f.server.outage_from = std::numeric_limits<std::size_t>::max();
    f.check_download(f.name_at(0), copy);
    CHECK(f.server.downloaded_bytes == size_bytes);
  }
}

TEST_CASE("s3 archive: a resumed download replaces wrong files and deletes those of another backup") {
  archive_fixture f;
  REQUIRE(f.backups.upload(f.source, f.name_at(0), {}).has_value());
  const auto copy = f.folder.path + "/copy";
  f.check_download(f.name_at(0), copy);
  std::ofstream(copy + "/log/large") << "THREE par";
  std::ofstream(copy + "/log/one") << "TEN bytes.";
  std::ofstream(copy + "/log/empty") << "too long";
  for (const auto* stray : {"/log/000009.log", "/other"}) std::ofstream(copy + stray) << "stray";
  f.check_download(f.name_at(0), copy);
  CHECK_FALSE(std::filesystem::exists(copy + "/log/000009.log"));
  CHECK_FALSE(std::filesystem::exists(copy + "/other"));
}

TEST_CASE("s3 archive: a file whose multipart upload the storage loses is uploaded again, a bounded number of times") {
  for (const unsigned losses : {file_uploads_max - 1, file_uploads_max}) {
    archive_fixture f;
    unsigned lost = 0;
    f.server.intercept = [&](const http_client::request& request) {
      if (request.method == "POST" && request.target.ends_with("/large?uploadId=1") && lost < losses) {
        lost += 1;
        f.server.uploads.clear();
      }
      return std::optional<http_client::answer>();
    };
    const auto uploaded = f.backups.upload(f.source, f.name_at(0), {});
    CHECK(lost == losses);
    REQUIRE(uploaded.has_value() == (losses < file_uploads_max));
    if (uploaded) f.check_download(f.name_at(0));
  }
}

TEST_CASE("s3 archive: an unavailable backup is listed, and retention neither counts nor deletes it") {
  for (const auto& response : {s3_error_response(403, "InvalidObjectState"), s3_error_response(500, "InternalError")}) {
    archive_fixture f;
    for (const int second : {0, 1, 2, 3, 4}) REQUIRE(f.backups.upload(f.source, f.name_at(second), {}).has_value());
    f.reject_manifest("GET", f.name_at(3), response);
    const auto listed = f.backups.list().value().at(3);
    CHECK(listed.state == backup_state::unavailable);
    CHECK(listed.time == f.start + std::chrono::seconds{3});
    CHECK(listed.size_bytes > 0);
    CHECK(listed.problem.has_value());

    std::vector<std::string> reported;
    const prune_listener listener{
        .on_unavailable = [&](const stored_backup& backup) { reported.push_back(backup.name); }};
    CHECK(f.backups.prune({.keep = 2}, f.start, listener).has_value());
    CHECK(reported == std::vector{f.name_at(3)});
    f.server.intercept = {};
    CHECK(f.complete_names() == std::vector{f.name_at(2), f.name_at(3), f.name_at(4)});
  }
}

TEST_CASE("s3 archive: an unavailable backup can be the newest, unless a later one is of an earlier epoch") {
  archive_fixture f;
  REQUIRE(f.backups.upload(f.source, f.name_at(0), {}).has_value());
  f.reject_manifest("GET", f.name_at(0), s3_error_response(403, "InvalidObjectState"));
  CHECK(f.backups.newest(f.start).value().value().state == backup_state::unavailable);
  REQUIRE(f.backups.upload(f.source, f.name_at(1), {}).has_value());
  CHECK_FALSE(f.backups.newest(f.start, 1).value().has_value());
}

TEST_CASE("s3 archive: a backup that cannot be deleted is reported, and the others are deleted") {
  archive_fixture f;
  for (const int second : {0, 1, 2, 3}) REQUIRE(f.backups.upload(f.source, f.name_at(second), {}).has_value());
  f.reject_manifest("DELETE", f.name_at(1), s3_error_response(403, "AccessDenied"));
  CHECK(f.backups.prune({.keep = 1}, f.start).error().code == "s3_denied");
  CHECK(f.complete_names() == std::vector{f.name_at(1), f.name_at(3)});
}

}  // namespace
}  // namespace bv::s3
