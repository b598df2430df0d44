// The libraries that the web UI's page loads as scripts.
declare const preact: typeof import('preact');
declare const preactHooks: typeof import('preact/hooks');
declare const uPlot: typeof import('uplot');
