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

// The template marks the top bar's entry by the page's folder, but a folder has pages of several parts. The page's navigation decides.
function markPartInTopBar() {
  const topBar = document.querySelector('#navbar');
  const navigation = document.querySelector('meta[name="docfx:tocrel"]')?.content;
  if (!topBar || !navigation) {
    return;
  }

  const folderOf = address => new URL('.', new URL(address, location.href)).href;
  const observer = new MutationObserver(() => {
    for (const link of topBar.querySelectorAll('.navbar-nav .nav-link')) {
      const isCurrent = folderOf(link.href) === folderOf(navigation);
      link.classList.toggle('active', isCurrent);
      link.setAttribute('aria-current', isCurrent ? 'page' : 'false');
    }
  });
  observer.observe(topBar, { childList: true });
}

export default {
  // Narrower than Mermaid's defaults, since a picture shrinks to the page's width.
  mermaid: { flowchart: { nodeSpacing: 30 }, sequence: { width: 110, actorMargin: 25, diagramMarginX: 10, mirrorActors: false } },

  start() {
    removeQueryFromAnchor();
    foldNavigationEarlier();
    markPartInTopBar();
  },
};
