export const sagaAddress = (id: string): string => `/console/sagas/${encodeURIComponent(id)}`;
