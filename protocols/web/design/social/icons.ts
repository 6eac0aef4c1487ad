export const bubble = "M4 5h16v11H10l-4.5 4v-4H4z";
export const pencil = "M4 20l1-4.5L16 4.5 19.5 8l-11 11zM13.5 7l3.5 3.5";
export const dots = "M5 11.5v1M12 11.5v1M19 11.5v1";
export const people = "M9 11.5a3.5 3.5 0 1 0 0-7 3.5 3.5 0 0 0 0 7zM2.5 19.5c.6-3 3.1-5 6.5-5s5.9 2 6.5 5M15.5 4.9a3.5 3.5 0 0 1 0 6.2M18 15c1.8.8 3.1 2.4 3.5 4.5";
export const arrowLeft = "M19 12H5M11 6l-6 6 6 6";
export const arrowUp = "M12 19V5M6 11l6-6 6 6";
export const arrowDown = "M12 5v14M6 13l6 6 6-6";
