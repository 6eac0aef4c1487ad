#include "runtime/region/merge/backlog_importer.hpp"

#include <string>
#include <utility>
#include <vector>

#include "runtime/region/merge/backlog.hpp"

namespace bv::runtime::region {

backlog_importer::backlog_importer(durable_cell& cell, const importer::environment& env,
                                   std::atomic<std::uint64_t>& count, std::uint64_t seed)
    : cell_(cell), executor_(env.executor), notes_(env.notes), count_(count), importer_(env, as_source(), seed) {
  auto stored = read_backlog(cell_);
  if (!stored) {
    notes_({note_level::error, "cannot read the backlog of mergeable commands: " + describe(stored.error())});
    return;
  }
  is_readable_ = true;
  for (auto& record : *stored) append(std::move(record));
  due_through_ = last_;
  importer_.send();
}

importer::source backlog_importer::as_source() {
  return {.kind = import_source::backlog,
          .next = [this](std::uint64_t after) -> std::optional<importer::numbered_record> {
            const auto found = records_.upper_bound(after);
            if (found == records_.end() || found->first > due_through_) return std::nullopt;
            return importer::numbered_record{found->first, found->second};
          },
          .on_imported = [this](std::uint64_t through) { on_imported(through); },
          .set_aside =
              [this](const importer::numbered_record& rejected) {
                records_.erase(rejected.position);
                records_.emplace(++last_, rejected.record);
                retry_later();
                return true;
              }};
}

bool backlog_importer::set_aside(const import_record& record) {
  if (!is_readable_ || size_bytes_ >= size_bytes_max) return false;
  append(record);
  ++unsaved_changes_;
  retry_later();
  return true;
}

void backlog_importer::append(import_record record) {
  size_bytes_ += encode(record).size();
  records_.emplace(++last_, std::move(record));
  count_ = records_.size();
}

void backlog_importer::retry_later() {
  if (std::exchange(is_retry_scheduled_, true)) return;
  executor_.post_after(rejected_retry_delay, [this] {
    is_retry_scheduled_ = false;
    due_through_ = last_;
    importer_.send();
  });
}

/// If the cell cannot be written, the next start sends the records again, and the importer recognizes them.
void backlog_importer::on_imported(std::uint64_t through) {
  for (; !records_.empty() && records_.begin()->first <= through; records_.erase(records_.begin())) {
    size_bytes_ -= encode(records_.begin()->second).size();
    ++unsaved_changes_;
    ++unreported_imports_;
  }
  const bool is_done = through == due_through_;
  if (is_done || unsaved_changes_ >= unsaved_changes_max) save();
  count_ = records_.size();
  if (is_done && unreported_imports_ > 0)
    notes_({note_level::info,
            "merged " + std::to_string(std::exchange(unreported_imports_, 0)) + " commands from the backlog"});
}

bool backlog_importer::save() {
  if (unsaved_changes_ == 0) return true;
  std::vector<import_record> all;
  all.reserve(records_.size());
  for (const auto& [position, record] : records_) all.push_back(record);
  const auto saved = write_backlog(cell_, std::move(all));
  if (saved)
    unsaved_changes_ = 0;
  else if (!has_save_failed_)
    notes_({note_level::warning, "cannot update the backlog of mergeable commands: " + describe(saved.error())});
  has_save_failed_ = !saved;
  return saved.has_value();
}

}  // namespace bv::runtime::region
