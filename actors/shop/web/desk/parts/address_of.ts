export const addressOf = (place: "orders" | "products" | "support" | "webhooks", id: string): string => `/desk/${place}/${encodeURIComponent(id)}`;
