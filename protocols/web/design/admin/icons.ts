export const back = "M8.5 5L4 9.5 8.5 14M4 9.5h11a4.75 4.75 0 0 1 0 9.5h-4";
export const bolt = "M13 3L5.5 13.5H11L10.5 21l8-10.5H13z";
export const sliders = "M4 7h9M17 7h3M4 17h3M11 17h9M15 9a2 2 0 1 0 0-4 2 2 0 0 0 0 4zM9 19a2 2 0 1 0 0-4 2 2 0 0 0 0 4z";
export const lock = "M5.5 11h13v9h-13zM8.5 11V7.5a3.5 3.5 0 0 1 7 0V11";
export const bell = "M5 17h14l-1.5-2.5V10a5.5 5.5 0 0 0-11 0v4.5zM10 20h4";
