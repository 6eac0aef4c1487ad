#pragma once

#include <bitvelocity/domain.hpp>
#include <bitvelocity/toolkit/projection.hpp>

/// What is around the shop's products: their search and pages, their pictures, their import and export.
namespace bv::catalogue {

bv::domain domain();

/// Keeps an index in memory for each tenant that is searched. Threads: any.
std::unique_ptr<runtime::query_handler> make_search_catalogue(common::view_handle listings);

sagas::definition enter_batch();
sagas::definition set_stock_of_batch();
sagas::reaction start_batch();

}  // namespace bv::catalogue
