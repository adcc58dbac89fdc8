// Starts the simulator from an element of this page, because a browser loads no files for a page that
// comes from a folder.
const packed = Uint8Array.from(atob(document.getElementById('simulator').textContent), (c) => c.charCodeAt(0));
const unpacked = new Blob([packed]).stream().pipeThrough(new DecompressionStream('gzip'));
const script = new Blob([await new Response(unpacked).arrayBuffer()], { type: 'text/javascript' });
const config = document.getElementById('config');
config.textContent = config.textContent.replaceAll('"sim.js"', JSON.stringify(URL.createObjectURL(script)));
await import('app.js');
