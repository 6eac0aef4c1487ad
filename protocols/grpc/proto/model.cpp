#include "protocols/grpc/proto/model.hpp"

#include <algorithm>
#include <utility>

namespace bv::grpc {

proto_files::proto_files(std::deque<proto_file> all) : all_(std::move(all)) {
  for (const auto& file : all_) {
    const auto declare = [&](const std::string& name) { symbols_[file.full(name).substr(1)] = &file; };
    const auto declare_enum = [&](const std::string& name) { declare(name), enums_.insert(file.full(name)); };
    for (const auto& one : file.enums) declare_enum(one.name);
    for (const auto& message : file.messages) {
      declare(message.name);
      for (const auto& one : message.fields) declare(message.name + '.' + one.name);
      for (const auto& one : message.enums) declare_enum(message.name + '.' + one.name);
    }
    if (!file.service) continue;
    declare(file.service->name);
    for (const auto& one : file.service->methods) declare(file.service->name + '.' + one.name);
  }
}

const proto_file* proto_files::file_of(std::string_view symbol) const {
  const auto found = symbols_.find(symbol);
  return found == symbols_.end() ? nullptr : found->second;
}

std::vector<const proto_file*> proto_files::imports_of(const proto_file& file) const {
  std::vector<const proto_file*> found;
  const auto need = [&](std::string_view type) {
    const auto* const home = type.starts_with('.') ? file_of(type.substr(1)) : nullptr;
    if (home && home != &file && std::ranges::count(found, home) == 0) found.push_back(home);
  };
  for (const auto& message : file.messages)
    for (const auto& one : message.fields) need(one.type);
  if (file.service)
    for (const auto& one : file.service->methods) need(one.request), need(one.response);
  std::ranges::sort(found, {}, &proto_file::path);
  return found;
}

}  // namespace bv::grpc
