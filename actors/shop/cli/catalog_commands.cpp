#include "actors/shop/cli/catalog_commands.hpp"

#include <bitvelocity/command.hpp>
#include <bitvelocity/toolkit/contract.hpp>
#include <bitvelocity/toolkit/csv.hpp>
#include <bitvelocity/toolkit/encoding.hpp>
#include <boost/json.hpp>
#include <filesystem>
#include <fstream>
#include <thread>

#include "actors/shop/catalogue/contracts/browse.hpp"
#include "actors/shop/catalogue/contracts/import_faults.hpp"
#include "actors/shop/catalogue/images/image.hpp"
#include "actors/shop/catalogue/sheets/reader.hpp"

namespace bv::tools {
namespace {

namespace product_import = catalogue::product_import;
using namespace std::chrono_literals;

constexpr std::uintmax_t file_bytes_max = 1'000'000'000;

result<bytes> read_whole(const std::string& file) {
  std::error_code failed;
  const auto size_bytes = std::filesystem::file_size(file, failed);
  if (failed) return failure(error_kind::invalid, "file_unreadable", failed.message(), file);
  if (size_bytes == 0 || size_bytes > file_bytes_max)
    return failure(error_kind::invalid, "file_unreadable",
                   size_bytes == 0 ? "it is empty" : "it has more than a gigabyte", file);
  bytes content(size_bytes, '\0');
  if (!std::ifstream(file, std::ios::binary).read(content.data(), static_cast<std::streamsize>(size_bytes)))
    return failure(error_kind::invalid, "file_unreadable", "it can't be read", file);
  return content;
}

/// One entity of the node, asked and waited for.
template <class Contract>
struct entity_at {
  rpc::node_client& node;
  const client_manner& how;
  entity_key key;

  result<runtime::receipt> ask(const typename Contract::command_type& command) const {
    return rpc::answer_to<runtime::receipt>(
        [&](auto answer) {
          node.entities().ask({.entity = key, .command = Contract::encode(command)}, std::move(answer));
        },
        how.timeout);
  }
  result<typename Contract::state_type> look() const { return fetch_state<Contract>(node, how, key.id()); }
};

bool is_temporary(const error& why) {
  return why.kind == error_kind::timeout || why.kind == error_kind::unavailable || why.kind == error_kind::overloaded;
}

template <class Page, class Query, class See>
result<void> each_item(rpc::node_client& node, Query query, const client_manner& how, See see) {
  do {
    constexpr int attempts_max = 5;
    auto response = send_query<Page>(node, how, query);
    for (int attempt = 1; attempt < attempts_max && !response && is_temporary(response.error()); ++attempt)
      response = send_query<Page>(node, how, query);
    BV_ASSIGN(auto page, std::move(response));
    for (auto& one : page.items) BV_TRY(see(one));
    query.cursor = page.next_cursor;
  } while (query.cursor);
  return {};
}

result<product_import::begin> settings_of(const catalog_import_options& what, bytes_view content) {
  const auto if_said = [](const std::string& text) { return text.empty() ? std::nullopt : std::optional(text); };
  const auto text = without_mark(content);
  const bool json = text.substr(std::min(text.size(), text.find_first_not_of(" \r\n"))).starts_with('{') ||
                    what.file.ends_with(".ndjson");
  product_import::begin file{
      content.size(),         json ? product_import::format::ndjson : product_import::format::csv,
      what.dry_run,           if_said(what.locale),
      if_said(what.encoding), if_said(what.currency),
      if_said(what.time_zone)};
  file.pictures = what.fetch_pictures;
  file.stock = what.stock;
  file.headings.emplace();
  for (const auto& one : what.columns) {
    const auto equals = one.rfind('=');
    if (equals == one.npos)
      return failure(error_kind::invalid, "setting_invalid",
                     "write --column as Artikelnummer=sku, or as Notiz= to ignore the heading", one);
    file.headings->push_back({one.substr(0, equals), one.substr(equals + 1)});
  }
  return file;
}

/// One import from its beginning, or from where it stands, to its end.
class import_run {
 public:
  import_run(rpc::node_client& node, const client_manner& how) : import_{node, how, {}}, how_(how) {}

  /// Imports of one file with the same settings are numbered; the first that is not done is taken.
  result<void> open(const product_import::begin& file, bytes_view content) {
    constexpr int imports_of_a_file_max = 10'000;
    const auto name = to_hex(hash128(encode(file) + to_hex(hash128(content)))).substr(0, 20);
    for (int number = 1; number <= imports_of_a_file_max; ++number) {
      BV_ASSIGN(import_.key, entity_key::make(how_.tenant, "product_import", name + "-" + std::to_string(number)));
      BV_ASSIGN(const auto now, import_.look());
      if (now.status == product_import::status::done) continue;
      sent_bytes_ = now.received_bytes;
      if (sent_bytes_ > 0) how_.remark("resuming import " + id() + " at byte " + std::to_string(sent_bytes_));
      const auto start = file.stock ? product_import::command(product_import::begin_stock{file}) : file;
      return import_.ask(start).map([](const auto&) {});
    }
    return failure(error_kind::conflict, "import_exists", "this file has been imported too many times");
  }

  result<void> send(bytes_view content) {
    auto next_remark = how_.now() + between_remarks;
    while (sent_bytes_ < content.size()) {
      const product_import::append chunk{sent_bytes_,
                                         bytes(catalogue::sheets::next_chunk(content.substr(sent_bytes_)))};
      BV_TRY(until([&]() -> result<bool> {
        const auto told = import_.ask(chunk);
        if (told) return true;
        if (told.error().code == "import_busy" || told.error().kind == error_kind::overloaded) return false;
        return failure(told.error());
      }));
      sent_bytes_ += chunk.content.size();
      if (how_.now() < next_remark) continue;
      next_remark = how_.now() + between_remarks;
      how_.remark("read " + std::to_string(100 * sent_bytes_ / content.size()) + " % of the file");
    }
    return {};
  }

  result<product_import::state> wait_for_end() {
    product_import::state now;
    BV_TRY(until([&]() -> result<bool> {
      BV_ASSIGN(now, import_.look());
      return now.status == product_import::status::done;
    }));
    return now;
  }

  /// The node downloads one picture at a time, for all imports together.
  result<catalogue::import_faults::downloaded_picture> download_picture(
      const std::optional<std::string>& cursor) const {
    constexpr std::chrono::milliseconds download_timeout = 60s;
    const catalogue::import_faults::download_import_picture query{id(), cursor};
    catalogue::import_faults::downloaded_picture picture;
    BV_TRY(until([&]() -> result<bool> {
      const auto response = rpc::answer_to<bytes>(
          [&](auto done) {
            import_.node.ask_query(how_.query_tenant, contract_of(query).name(), encode(query), std::move(done));
          },
          std::max(how_.timeout, download_timeout));
      if (!response && response.error().kind == error_kind::overloaded) return false;
      if (!response) return failure(response.error());
      BV_TRY(decode(*response, picture));
      return true;
    }));
    return picture;
  }

  [[nodiscard]] std::string id() const { return std::string(import_.key.id()); }

 private:
  static constexpr auto between_remarks = 2s, patience = 120s;

  template <class Try>
  result<void> until(Try once) const {
    for (const auto deadline = how_.now() + patience; how_.now() < deadline;) {
      BV_ASSIGN(const bool done, once());
      if (done) return {};
      std::this_thread::sleep_for(10ms);  // tidy-allow: sleep: between two tries, with a deadline
    }
    return failure(error_kind::timeout, "import_stalled",
                   "the import is making no progress: see bv sagas --definition enter-batch", id());
  }

  entity_at<product_import::contract> import_;
  const client_manner& how_;
  std::uint64_t sent_bytes_ = 0;
};

/// What a file says must not steer the terminal.
void write_line(const boost::json::object& as_json, const std::string& as_text, const client_manner& how) {
  how.write((how.on.json ? boost::json::serialize(as_json) : repl::to_text(boost::json::value(as_text), {})) + "\n");
}

void write_fault(const std::string& file, const product_import::fault& one, const client_manner& how) {
  const auto if_any = [](const std::string& text) { return text.empty() ? text : text + ": "; };
  write_line(
      {{"line", one.line}, {"sku", one.sku}, {"column", one.column}, {"code", one.code}, {"message", one.message}},
      file + ":" + std::to_string(one.line) + ": " + if_any(one.sku) + if_any(one.column) + one.message, how);
}

void write_adjustment(const std::string& file, const product_import::fault& note, const client_manner& how) {
  const auto if_any = [](const std::string& text) { return text.empty() ? text : text + ": "; };
  write_line(
      {{"line", note.line},
       {"sku", note.sku},
       {"column", note.column},
       {"adjustment", note.code},
       {"message", note.message}},
      file + ":" + std::to_string(note.line) + ": adjusted: " + if_any(note.sku) + if_any(note.column) + note.message,
      how);
}

/// Scales the picture down if it is too large to be uploaded.
result<void> upload_picture(const entity_at<catalogue::picture::contract>& picture, bytes content,
                            const std::string& text, const std::string& origin) {
  constexpr std::uint64_t pixels_max = 250'000'000, pixels_sent_max = 1600 * 1600;
  constexpr std::size_t sent_bytes_max = 1'000'000;
  BV_ASSIGN(const auto whole, catalogue::read_image(content, pixels_max).map_error([&](error why) {
    why.context = origin;
    return why;
  }));
  if (content.size() > sent_bytes_max || std::uint64_t{whole.width} * whole.height > pixels_sent_max) {
    BV_ASSIGN(content, catalogue::shrunk_for_upload(whole));
  }
  return picture.ask(catalogue::picture::upload{std::move(content), text}).map([](const auto&) {});
}

struct picture_counts {
  std::uint32_t fetched = 0, failed = 0;
};

/// Lists the pictures that could not be downloaded or read, and continues with the others.
result<picture_counts> fetch_pictures(rpc::node_client& node, const import_run& run, const std::string& file,
                                      const client_manner& how) {
  constexpr std::uint32_t pictures_between_remarks = 50;
  picture_counts counts;
  std::optional<std::string> cursor;
  do {
    BV_ASSIGN(auto next, run.download_picture(cursor));
    cursor = next.next_cursor;
    if (next.url.empty()) continue;
    if (!next.error) {
      BV_ASSIGN(auto key, entity_key::make(how.tenant, "picture", next.picture_id));
      const auto uploaded = upload_picture({node, how, std::move(key)}, std::move(next.content), next.text, next.url);
      if (!uploaded && uploaded.error().kind != error_kind::invalid) return failure(uploaded.error());
      if (!uploaded) next.error = uploaded.error().message;
    }
    if (next.error) {
      ++counts.failed;
      write_fault(file, {next.line, "", "", "download_failed", next.url + ": " + *next.error}, how);
    } else if (++counts.fetched % pictures_between_remarks == 0) {
      how.remark("fetched " + std::to_string(counts.fetched) + " pictures");
    }
  } while (cursor);
  return counts;
}

result<void> write_report(rpc::node_client& node, const std::string& id, const product_import::counts& counts,
                          const std::string& file, const client_manner& how) {
  using catalogue::import_faults::fault_page, catalogue::import_faults::list_import_faults;
  const auto write_all = [&](bool adjustments, const auto& write) {
    return each_item<fault_page>(node, list_import_faults{.import_id = id, .limit = 1'000, .adjustments = adjustments},
                                 how, [&](const auto& note) { return write(file, note, how), result<void>(); });
  };
  if (counts.adjustments) BV_TRY(write_all(true, write_adjustment));
  return counts.faulty > 0 ? write_all(false, write_fault) : result<void>();
}

void write_counts(const std::string& id, const product_import::state& done,
                  const std::optional<picture_counts>& pictures, const client_manner& how) {
  const auto& of = done.counts;
  const bool dry_run = done.file.dry_run;
  boost::json::object json{{"import", id},          {"dryRun", dry_run},         {"created", of.created},
                           {"changed", of.changed}, {"unchanged", of.unchanged}, {"faulty", of.faulty}};
  if (done.file.stock) json["counted"] = of.counted;
  if (done.source || of.adjustments) {
    if (done.source) json["source"] = *done.source;
    auto& by_code = json["adjustments"].emplace_object();
    std::string summary;
    for (const auto& [code, count] : of.adjustments.value_or(std::vector<product_import::tally>{})) {
      by_code[code] = count;
      summary += (summary.empty() ? "; adjustments: " : ", ") + std::to_string(count) + " " + code;
    }
    if (!how.on.json)
      write_line({}, "read as " + (done.source ? "a " + *done.source + " export" : "the shop's own format") + summary,
                 how);
  }
  if (pictures) {
    json["picturesFetched"] = pictures->fetched;
    json["picturesFailed"] = pictures->failed;
    if (!how.on.json)
      write_line(
          {}, std::to_string(pictures->fetched) + " pictures fetched, " + std::to_string(pictures->failed) + " failed",
          how);
  }
  write_line(json,
             (done.file.stock ? std::to_string(of.counted) + " stock counts set, "
                              : std::to_string(of.created) + " created, " + std::to_string(of.changed) + " changed, ") +
                 std::to_string(of.unchanged) + " unchanged, " + std::to_string(of.faulty) + " faulty" +
                 (dry_run ? "; a dry run: nothing was done" : ""),
             how);
}

}  // namespace

result<void> run_catalog_import(rpc::node_client& node, const catalog_import_options& what, const client_manner& how) {
  BV_ASSIGN(const auto content, read_whole(what.file));
  BV_ASSIGN(const auto file, settings_of(what, content));
  import_run run(node, how);
  BV_TRY(run.open(file, content));
  BV_TRY(run.send(content).map_error([&](error why) {
    why.context = what.file;
    why.message +=
        why.code == "file_unreadable" ? " (--locale, --encoding, --column)" : "; run the same command again to resume";
    return why;
  }));
  BV_ASSIGN(const auto done, run.wait_for_end());
  const auto& counts = done.counts;
  const auto reported = write_report(node, run.id(), counts, what.file, how);
  std::optional<picture_counts> pictures;
  if (what.fetch_pictures && !what.dry_run) {
    BV_ASSIGN(pictures, fetch_pictures(node, run, what.file, how));
  }
  write_counts(run.id(), done, pictures, how);
  if (!reported)
    how.remark("warning: the import is complete, but its list of faults and adjustments could not be read (" +
               reported.error().code + "); get it from /api/catalog/imports/" + run.id() + "/faults");
  if (counts.faulty == 0 && pictures && pictures->failed > 0)
    return failure(error_kind::unavailable, "download_failed",
                   "some pictures are missing; run the same command again to retry them", what.file);
  if (counts.faulty == 0) return {};
  return failure(error_kind::conflict, "lines_faulty",
                 what.dry_run ? "faulty lines would be left out" : "faulty lines were left out", what.file);
}

result<void> run_catalog_export(rpc::node_client& node, const catalog_export_options& what, const client_manner& how) {
  BV_ASSIGN(const auto habits, catalogue::sheets::habits_of(what.locale));
  std::vector<commerce::product::entry> all;
  BV_TRY(each_item<catalogue::browse::entry_page>(node, catalogue::browse::list_entries{.limit = 500}, how,
                                                  [&](auto& one) -> result<void> {
                                                    all.push_back(std::move(one.entry));
                                                    return {};
                                                  }));
  std::ranges::sort(all, {}, &commerce::product::entry::sku);
  if (what.format == "csv") {
    BV_TRY(catalogue::sheets::check_csv_width(all));
    how.write(catalogue::sheets::to_csv(all, habits.decimal == ',' ? ',' : '.'));
    return {};
  }
  const auto& type = *commerce::product::contract::reflection().find_command("enter")->parameters;
  for (const auto& one : all) {
    BV_ASSIGN(const auto line, schema::to_json(type, encode(one)));
    how.write(line + "\n");
  }
  return {};
}

result<void> run_catalog_picture(rpc::node_client& node, const catalog_picture_options& what,
                                 const client_manner& how) {
  BV_ASSIGN(auto key, entity_key::make(how.tenant, "picture", what.id));
  BV_ASSIGN(auto content, read_whole(what.file));
  const entity_at<catalogue::picture::contract> picture{node, how, std::move(key)};
  BV_TRY(upload_picture(picture, std::move(content), what.text, what.file));
  BV_ASSIGN(const auto now, picture.look());
  const auto url = "/api/catalog/pictures/" + what.id + "/file";
  write_line({{"url", url}, {"width", now.width}, {"height", now.height}},
             url + ", " + std::to_string(now.width) + " by " + std::to_string(now.height), how);
  return {};
}

}  // namespace bv::tools
