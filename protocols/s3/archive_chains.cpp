// The part of an archive that stores the segments of its backups.
#include "protocols/s3/archive.hpp"
#include "storage/archive/chain.hpp"

namespace bv::s3 {

result<std::optional<storage::backup_manifest>> archive::read_manifest(const std::string& name) {
  BV_ASSIGN(const auto text, read_if_present(key_of(name, storage::manifest_name)));
  if (!text) return std::optional<storage::backup_manifest>();
  auto manifest = storage::parse_manifest(*text);
  return manifest ? std::optional(*std::move(manifest)) : std::nullopt;
}

result<std::optional<bytes>> archive::read_if_present(const std::string& key) {
  auto content = store_->get(key);
  if (content) return std::optional(*std::move(content));
  if (content.error().kind == error_kind::not_found) return std::optional<bytes>();
  return failure(content.error());
}

result<void> archive::add_head(stored_backup& backup) {
  BV_ASSIGN(const auto text, read_if_present(key_of(backup.name, storage::chain_head_file)));
  const auto head = text ? storage::chain_head::parse(*text) : std::nullopt;
  if (!head || (!head->segment && head->until == backup.time)) return {};  // nothing has continued the base
  backup.extended_until = head->until;
  backup.segments = head->segment ? head->segment->number : 0;
  backup.events = head->events;
  backup.size_bytes += head->size_bytes;
  return {};
}

result<storage::segment_chain> archive::read_chain(const std::string& name, const storage::backup_manifest& base) {
  if (!base.chain) return storage::segment_chain{{}, base.created_at};
  BV_ASSIGN(const auto head, read_if_present(key_of(name, storage::chain_head_file)));
  const auto folder = key_of(name, storage::segments_folder);
  BV_ASSIGN(const auto objects, store_->list_objects(folder));
  std::vector<storage::listed_file> files;
  files.reserve(objects.size());
  for (const auto& object : objects) files.push_back({object.key.substr(folder.size()), object.size_bytes});
  return storage::find_chain(base, head, files);
}

result<bytes> archive::read_segment(const std::string& name, const storage::segment_name& segment) {
  return store_->get(key_of(name, storage::segments_folder + segment.text()));
}

result<void> archive::put_segment(const std::string& name, const storage::segment_name& segment, bytes_view file) {
  return store_->put(key_of(name, storage::segments_folder + segment.text()), file);
}

result<void> archive::put_head(const std::string& name, const storage::chain_head& head) {
  return store_->put(key_of(name, storage::chain_head_file), head.text());
}

result<bool> archive::has_manifest(const std::string& name) {
  const auto first_byte = store_->get_range(key_of(name, storage::manifest_name), 0, 1);
  if (!first_byte && first_byte.error().kind != error_kind::not_found) return failure(first_byte.error());
  return first_byte.has_value();
}

}  // namespace bv::s3
