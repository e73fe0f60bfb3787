// The options of DocFX's template.

// The template appends the query to a search result's address, where it becomes a part of the section's anchor.
function removeQueryFromAnchor() {
  const [anchor, query] = location.hash.split('?q=');
  if (query !== undefined) {
    location.replace(anchor);
  }
}

// Below 992 pixels, and not only below 768, the navigation is behind a button. That leaves the width to pictures and tables.
function foldNavigationEarlier() {
  document.querySelector('#tocOffcanvas')?.classList.replace('offcanvas-md', 'offcanvas-lg');
  document.querySelector('.actionbar > button')?.classList.replace('d-md-none', 'd-lg-none');
}

export default {
  // Narrower than Mermaid's defaults, since a picture shrinks to the page's width.
  mermaid: { flowchart: { nodeSpacing: 30 }, sequence: { width: 110, actorMargin: 25, diagramMarginX: 10, mirrorActors: false } },

  start() {
    removeQueryFromAnchor();
    foldNavigationEarlier();
  },
};
